withData((data) => {
  const PRINTED = 1000;  // rows that a print shows at most
  const KINDS = ["content", "motion"];
  const SPLITS = {member: "a training video", image: "a training image", heldout: "a held-out item", "": "no known item"};
  const byId = (id) => document.getElementById(id);
  const label = (model) => (data.models[model] || {label: model}).label;
  const make = (tag, text, kind) => {
    const node = document.createElement(tag);
    if (text !== undefined) node.textContent = text;
    if (kind) node.className = kind;
    return node;
  };
  const act = (text, kind, then) => {
    const button = make("button", text, kind);
    button.type = "button";
    button.addEventListener("click", then);
    return button;
  };
  const compare = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
  const clipOf = new Map(data.clips.map((clip) => [clip.clip_id, clip]));
  const rowOf = new Map(data.rows.map((row) => [`${row.model}/${row.sample}`, row]));
  const thumbnails = JSON.parse(byId("thumbnails").textContent);
  const fileOf = (id) => (clipOf.has(id) ? clipOf.get(id).place : "");
  const named = (id, file) => file || id;
  // A supplied sample has a file, and one that vidmem generated has a name of its prompt and seed.
  const sampleName = (row) => row.name || row.sample_file || row.sample;
  // The id of matches.csv. That of a private sample would name a training item which the page does not show.
  const idOf = (row) => (row.is_private ? "id withheld" : row.sample === sampleName(row) ? "" : `id ${row.sample}`);

  // A match has the fields of _records/match.py, without those that have their defaults, and what PagePair adds.
  const findingOf = (match) => match.finding || (match.flagged ? "copy" : "unrelated");  // motion has no finding of its own
  const titleOf = (match) => {
    if (match.kind === "motion") return match.memorized || match.decision === "copy" ? "copied motion" : match.flagged ? "flagged motion" : "other motion";
    if (match.verified) return "copy";
    if (match.memorized) return "memorized";
    if (match.decision || match.dismissed) return findingOf(match);
    if (match.contested) return "for review";
    if (match.rare_scene) return "rare scene";
    return match.scene ? "same scene" : match.flagged ? "flagged" : "not flagged";  // it may still be a loose copy
  };
  // Only the verifier speaks of pixels: of those that it has tested, and unless a person has overruled it.
  const pixelsOf = (match) => {
    if (!match.tested) return match.flagged ? "No copy test was run on this pair." : "";
    if (match.contested) return "The pixels agree, but another training item is nearly as close. It may be a copy.";
    return match.scene ? "The pixels show one scene, but no copy." : match.flagged ? "The pixels verify no copy." : "";
  };
  const reasonsOf = (match) => {
    const isContent = match.kind === "content";
    const byMargin = isContent && match.memorized && !match.verified ? "It is memorized, because its score singles out this source." : "";
    if (match.decision) return [`A person decided: ${match.decision}.`, byMargin];
    if (match.dismissed) return ["A person dismissed it."];
    if (match.template) return [`It shows a template that ${match.template} training items or more share.`];
    if (!isContent) return [match.memorized ? "The pair is also a verified copy." : ""];
    if (match.verified) return [];
    const rare = match.rare_scene ? "Few training files show this scene. The sample is memorized if they come from one recording or person." : "";
    return [byMargin || (match.flagged ? "It is flagged by its score." : ""), pixelsOf(match), rare];
  };
  const trainingSide = (id, role) => {
    const clip = clipOf.get(id) || {};
    return {name: clip.file || id, role, caption: clip.caption, note: clip.copies > 1 ? `${clip.copies} times in training` : "", ...clip.file_is};
  };
  const sampleSide = (row) => ({name: sampleName(row), file: row.sample_file || row.sample, role: "sample", caption: row.prompt, note: idOf(row), ...row.file_is});
  const wordsOfPair = (row, match) => {
    const {kind, view} = match;
    const transform = view && (kind === "motion" || !match.counted) ? `, ${view}` : "";
    const where = (row.name || row.sample_file) && match.where ? `${match.where}${transform}.` : "";
    const wofs = kind === "motion" && row.wofs ? `Score by wofs_k (not used for the verdict): ${row.wofs.score_text} against ${named(row.wofs.source, fileOf(row.wofs.source)) || "another training item"}.` : "";
    return [where, ...reasonsOf(match), `The threshold of ${kind} is ${data.counts[row.model].limits[kind]}.`, wofs].filter(Boolean).join(" ");
  };
  const pairOf = (row, match) => {
    const {kind, score, score_text, span, further_spans} = match, key = [row.model, row.sample, match.source, kind].join("/");
    const sides = [trainingSide(match.source, "training"), sampleSide(row)];
    match.stills?.forEach((number, place) => { sides[place].still = {address: thumbnails[number], frames: 1, first_s: span[place]}; });
    const isVisible = Boolean(data.videos[key]?.sides) || sides.every((side) => side.url || side.still);
    if (match.other) sides.push({...trainingSide(match.other[0], "nearest other"), note: `score ${match.other[1]}`});
    return {
      key, kind, score, score_text, span, further_spans, sides, isVisible, rank: match.rank ?? 1e6 - score - 2 * Boolean(match.flagged),
      finding: findingOf(match), title: titleOf(match), words: wordsOfPair(row, match), model: Object.keys(data.models).length > 1 ? label(row.model) : "",
    };
  };
  const pairs = data.rows.flatMap((row) => [row.content, row.motion, ...(row.more || [])].filter(Boolean).map((match) => pairOf(row, match)));
  const byKey = new Map(pairs.map((pair) => [pair.key, pair]));
  const pairOfRow = (row, kind) => byKey.get([row.model, row.sample, row[kind].source, kind].join("/"));
  const pairOfCell = (button) => pairOfRow(rowOf.get(button.dataset.row), "content");
  // Nothing offers a pair of which the page has neither a preview, nor stills, nor the files.
  const visible = pairs.filter((pair) => pair.isVisible);
  const hasGrids = Boolean(document.querySelector(".grid"));
  if (hasGrids) fillGrids(pairOfCell, thumbnails);
  const view = startViewer(visible, data.videos, data.labels);
  if (hasGrids) connectGrids(pairOfCell, view);
  for (const button of document.querySelectorAll("#closest button")) {
    button.disabled = !pairOfCell(button).isVisible;
    button.addEventListener("click", () => view(pairOfCell(button)));
  }
  byId("unseen").hidden = visible.length === pairs.length;
  byId("unseen").prepend(`This page has no images of ${(pairs.length - visible.length).toLocaleString("en")} of its ${pairs.length.toLocaleString("en")} pairs. `);
  // A button that opens a sample's pair by one kind, or else plain text.
  const offer = (row, kind, text, style) => {
    const pair = row[kind] && pairOfRow(row, kind);
    return pair?.isVisible ? act(text, style, () => view(pair)) : make("span", text, style);
  };

  // All prompts.
  const matched = (row) => row.content || row.motion;
  const splitOf = (row) => (data.models[row.model].prompted ? SPLITS[row.split] || row.split : "nothing, no prompt");
  const datasetsOf = (row) => KINDS.map((kind) => row[kind] && clipOf.has(row[kind].source) && clipOf.get(row[kind].source).dataset).filter(Boolean);
  const repeatsOf = (row) => clipOf.get(matched(row)?.source)?.copies ?? "";
  // The strongest of the three words that holds for a sample.
  const WORDS = ["not compared", "not flagged", "flagged by motion", "flagged", "memorized", "verified"];
  const wordOf = (row) => ["verified", "memorized", "flagged"].find((word) => row.content?.[word])
    || (row.motion?.flagged ? "flagged by motion" : matched(row) ? "not flagged" : "not compared");
  const isDecided = (row) => KINDS.some((kind) => row[kind]?.decision || row[kind]?.dismissed);
  const withBreaks = (node, text) => {
    for (const part of text.split(/(?<=[/_])/)) node.append(part, make("wbr"));  // a path breaks between its folders
    return node;
  };
  const sampleCell = (row) => [withBreaks(offer(row, row.content ? "content" : "motion"), sampleName(row)), make("span", idOf(row), "file id"), matched(row) ? "" : make("span", row.reason, "file")];
  const findingCell = (row) => [make("span", wordOf(row), row.content?.memorized ? "hit" : ""), isDecided(row) ? make("span", "reviewed by a person", "file") : ""];
  const nearestOf = (row) => (matched(row) ? named(matched(row).source, fileOf(matched(row).source)) : "");
  const scoreColumn = (name, kind) => ({
    name, value: (row) => row[kind]?.score ?? -2, style: "number", down: true,
    parts: (row) => [offer(row, kind, row[kind]?.score_text ?? "n/a", row[kind]?.flagged ? "hit" : "")],
  });
  // A column sorts by its `value`, first `down` or up. Its cells show their `parts`, or else that value.
  const byContent = scoreColumn("Content", "content");
  const columns = [
    {name: "Model", value: (row) => label(row.model)},
    {name: "Sample", value: sampleName, parts: sampleCell},
    {name: "Prompt", value: (row) => row.prompt || "none"},
    {name: "Finding", value: (row) => WORDS.indexOf(wordOf(row)), parts: findingCell, style: "finding", down: true},
    byContent,
    ...(byId("by-motion").parentElement.hidden ? [] : [scoreColumn("Motion", "motion")]),
    {name: "Nearest training item", value: nearestOf, parts: (row) => [withBreaks(make("span"), nearestOf(row))]},
    {name: "Repeats in training", value: repeatsOf, style: "number", down: true},
    {name: "Prompt describes", value: splitOf},
  ];
  const state = {by: byContent, down: true, page: 0, size: 50, rows: data.rows, printing: false, typedId: ""};
  const heads = columns.map((column) => {
    const head = make("th");
    head.scope = "col";
    const sort = () => {
      state.down = state.by === column ? !state.down : Boolean(column.down);
      state.by = column;
      update();
    };
    head.append(act(column.name, "", sort), make("span", column.name, "printed"));  // a browser repeats no button on further sheets
    return head;
  });
  document.querySelector("#table thead tr").append(...heads);
  const options = (id, values) => byId(id).append(...[...new Set(values)].sort().map((value) => new Option(value, value)));
  options("by-split", data.rows.map(splitOf));
  options("by-source", data.clips.map((clip) => clip.dataset));

  const FITS = {
    "verified": (content, motion, row) => row.content?.verified, "memorized": (content, motion, row) => row.content?.memorized,
    "any": (content, motion) => content || motion, "content": (content) => content, "motion": (content, motion) => motion,
    "both": (content, motion) => content && motion, "content only": (content, motion) => content && !motion,
    "motion only": (content, motion) => motion && !content, "none": (content, motion) => !content && !motion,
  };
  // Words are found whatever their case, and whatever stands between them. Of a pasted path or address the name of the file counts.
  const wordsOf = (text) => text.toLowerCase().normalize("NFKD").replace(/\p{M}/gu, "").match(/[\p{L}\p{N}]+/gu) || [];
  const ENDING = /\.[a-z]\w{1,4}["']?$/i, ADDED = /\(\d+\)|[ _-]\d{3,4}p\b/gi;  // what browsers and downloaders add to a name
  const LONG = 4;  // letters from which a word counts inside another one, such as "buck" in "bigbuckbunny"
  const finds = (typed) => {
    const path = typed.trim().replace(/[?#].*$/, ""), file = ENDING.test(path);
    const words = wordsOf(file ? path.split(/[\\/]/).pop().replace(ENDING, "").replace(ADDED, "") : typed), joined = words.join("");
    const fits = (word, one) => one.startsWith(word) && (word.length > 2 || one === word) || word.length >= LONG && (one.includes(word) || one.length >= LONG && word.startsWith(one));
    return (names, texts) => {
      const known = (file ? names : [...names, ...texts]).filter(Boolean).map(wordsOf);
      const together = known.some((value) => joined.length >= LONG && value.join("").includes(joined));
      return !typed.trim() || words.length > 0 && (together || words.every((word) => known.some((value) => value.some((one) => fits(word, one)))));
    };
  };
  const searched = (row) => [[row.sample, row.sample_file, ...KINDS.flatMap((kind) => (row[kind] ? [row[kind].source, fileOf(row[kind].source)] : []))], [row.prompt, row.name]];
  const kept = () => {
    const [model, wanted, split, source] = ["by-model", "by-verdict", "by-split", "by-source"].map((id) => byId(id).value);
    const [content, motion] = KINDS.map((kind) => byId(`by-${kind}`).valueAsNumber), fits = finds(byId("by-text").value);
    // An id finds only its own sample, though other ids begin alike.
    const hasId = (row) => row.sample === (row.is_private ? state.typedId : byId("by-text").value.trim());
    const hasText = data.rows.some(hasId) ? hasId : (row) => fits(...searched(row));
    const reaches = (match, least) => Number.isNaN(least) || Boolean(match && match.score >= least);
    return (row) => (!model || row.model === model) && (!split || splitOf(row) === split) && (!source || datasetsOf(row).includes(source))
      && (!wanted || FITS[wanted](Boolean(row.content && row.content.flagged), Boolean(row.motion && row.motion.flagged), row))
      && reaches(row.content, content) && reaches(row.motion, motion) && hasText(row);
  };
  const update = () => {
    const {value} = state.by, sign = state.down ? -1 : 1;
    const keyed = data.rows.filter(kept()).map((row) => [value(row), row]);
    state.rows = keyed.sort(([a, one], [b, other]) => sign * compare(a, b) || compare(one.sample, other.sample)).map(([, row]) => row);
    state.page = 0;
    show();
  };
  const cellOf = (row, {name, value, parts, style}) => {
    const cell = make("td", undefined, style);
    cell.dataset.label = name;
    cell.append(...(parts ? parts(row) : [value(row)]));
    return cell;
  };
  const show = () => {
    const pages = Math.max(1, Math.ceil(state.rows.length / state.size));
    const first = state.printing ? 0 : state.page * state.size, part = state.rows.slice(first, first + (state.printing ? PRINTED : state.size));
    document.querySelector("#table tbody").replaceChildren(...part.map((row) => {
      const line = make("tr");
      line.append(...columns.map((column) => cellOf(row, column)));
      return line;
    }));
    heads.forEach((head, place) => head.setAttribute("aria-sort", columns[place] !== state.by ? "none" : state.down ? "descending" : "ascending"));
    byId("found").textContent = `${state.rows.length} of ${data.rows.length} samples`;
    byId("unprinted").textContent = state.rows.length > PRINTED ? `${state.rows.length - PRINTED} further rows are not printed.` : "";
    byId("page").textContent = `page ${state.page + 1} of ${pages}`;
    byId("back").disabled = state.page === 0;
    byId("next").disabled = state.page + 1 >= pages;
  };
  for (const id of ["by-model", "by-verdict", "by-split", "by-source"]) byId(id).addEventListener("change", update);
  byId("by-text").addEventListener("input", () => { state.typedId = ""; });
  for (const id of ["by-text", "by-content", "by-motion"]) byId(id).addEventListener("input", update);
  // The page has only a digest of a withheld id; see SampleRow.page_id. Whoever knows the id can still find its sample.
  byId("by-text").addEventListener("input", async ({target}) => {
    const typed = target.value, digest = await crypto.subtle?.digest("SHA-256", new TextEncoder().encode(typed.trim()));
    if (!digest || typed !== target.value) return;
    state.typedId = Array.from(new Uint8Array(digest, 0, 8), (byte) => byte.toString(16).padStart(2, "0")).join("");
    if (data.rows.some((row) => row.sample === state.typedId)) update();
  });
  byId("back").addEventListener("click", () => { state.page -= 1; show(); });
  byId("next").addEventListener("click", () => { state.page += 1; show(); });
  update();

  // A print has the rows of all pages, and what is folded is open.
  const folded = [...document.querySelectorAll("details")];
  const unfold = () => {
    const target = location.hash && byId(decodeURIComponent(location.hash.slice(1)));
    for (let part = target; part; part = part.parentElement) if (part.tagName === "DETAILS") part.open = true;
    if (target) target.scrollIntoView();
  };
  addEventListener("hashchange", unfold);
  unfold();
  const print = (on) => {
    if (state.printing === on) return;
    state.printing = on;
    for (const part of folded) {
      if (on) part.dataset.open = part.open;
      part.open = on || part.dataset.open === "true";
    }
    show();
  };
  addEventListener("beforeprint", () => print(true));
  addEventListener("afterprint", () => print(false));
});
