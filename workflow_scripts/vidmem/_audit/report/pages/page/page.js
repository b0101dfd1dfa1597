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
  const score = (match) => (match ? match.score.toFixed(3) : "n/a");
  const placeOf = (clip) => (clip.file && clip.start_s ? `${clip.file}, from second ${+clip.start_s.toFixed(2)}` : clip.file);
  const fileOf = (id) => (clipOf.has(id) ? placeOf(clipOf.get(id)) : "");
  const named = (id, file) => file || id;
  // A supplied sample has a file, and one that vidmem generated has a name of its prompt and seed.
  const sampleName = (row) => row.name || row.sample_file || row.sample;

  // A match has the fields of _records/match.py, without those that have their defaults, and what PagePair adds.
  // The page says why a match is no copy only if it is the counted one of its sample.
  const doubtsOf = (match) => (match.counted ? match : {tested: true});
  const findingOf = (match, kind) => (match.verified || (kind === "motion" && match.flagged) ? "copy"
    : !match.dismissed && (doubtsOf(match).scene || match.flagged) ? "same scene" : "unrelated");
  const titleOf = (match, finding) => (match.verified ? finding : match.memorized ? "memorized"
    : doubtsOf(match).contested ? "for review" : doubtsOf(match).rare_scene ? "rare scene"
    : finding === "unrelated" && !match.dismissed ? "not flagged" : finding);  // it may still be a loose copy
  const trainingSide = (id, role) => {
    const clip = clipOf.get(id) || {};
    return {name: clip.file || id, role, caption: clip.caption, note: clip.copies > 1 ? `${clip.copies} times in training` : "", ...clip.file_is};
  };
  const pairOf = (row, kind, match) => {
    const finding = findingOf(match, kind), limit = data.counts[row.model].limits[kind];
    const {template, contested, rare_scene, scene, tested} = doubtsOf(match);
    const transform = kind === "motion" || !match.counted ? match.view : "";
    const why = match.dismissed ? "A person dismissed it." : match.verified ? "" : template ? `It shows a template that ${template} training items or more share.`
      : match.memorized ? (kind === "motion" ? "The pair is also a verified copy." : "It is memorized, but the pixels verify no copy.")
      : contested ? "The pixels agree, but another training item is nearly as close. It may be a copy."
      : rare_scene ? "Few training files show this scene. The sample is memorized if they come from one recording or person."
      : scene ? "The pixels show one scene, but no copy." : !match.flagged || kind !== "content" ? ""
      : !tested ? "It is flagged by its score. Its pixels were not tested." : "It is flagged by its score, but the pixels verify no copy.";
    const wofs = kind === "motion" && row.wofs ? `Score by wofs_k (not used for the verdict): ${score(row.wofs)} against ${named(row.wofs.source, fileOf(row.wofs.source)) || "another training item"}.` : "";
    const other = match.other ? [{...trainingSide(match.other[0], "nearest other"), note: `score ${match.other[1].toFixed(2)}`}] : [];
    return {
      key: [row.model, row.sample, match.source, kind].join("/"), rank: match.rank ?? 1e6 - match.score - 2 * Boolean(match.flagged), kind, finding, score: match.score,
      title: kind === "motion" ? (match.flagged ? "copied motion" : "other motion") : titleOf(match, finding), span: match.span || [0, 0, 0, 1], further_spans: match.further_spans,
      model: Object.keys(data.models).length > 1 ? label(row.model) : "",
      words: [(row.name || row.sample_file) && match.where ? `${match.where}${transform ? `, ${transform}` : ""}.` : "", why, `The threshold of ${kind} is ${limit === null ? "not set" : +limit.toFixed(3)}.`, wofs].filter(Boolean).join(" "),
      sides: [trainingSide(match.source, "training"), {name: sampleName(row), file: row.sample_file || row.sample, role: "sample", caption: row.prompt, ...row.file_is}, ...other],
    };
  };
  const pairs = data.rows.flatMap((row) => [...KINDS.filter((kind) => row[kind]).map((kind) => pairOf(row, kind, row[kind])), ...(row.more || []).map((match) => pairOf(row, match.kind, match))]);
  const byKey = new Map(pairs.map((pair) => [pair.key, pair]));
  const pairOfRow = (row, kind) => byKey.get([row.model, row.sample, row[kind].source, kind].join("/"));
  const pairOfCell = (button) => pairOfRow(rowOf.get(button.dataset.row), "content");
  const hasGrids = Boolean(byId("thumbnails"));
  if (hasGrids) fillGrids(pairOfCell);
  const view = startViewer(pairs, data.videos, data.labels);
  if (hasGrids) connectGrids(pairOfCell, view);
  for (const button of document.querySelectorAll("#closest button")) button.addEventListener("click", () => view(pairOfCell(button)));
  const openRow = (row, kind) => {
    const by = row[kind] ? kind : KINDS.find((name) => row[name]);
    if (by) view(pairOfRow(row, by));
  };

  // All prompts.
  const matched = (row) => row.content || row.motion;
  const splitOf = (row) => (data.models[row.model].prompted ? SPLITS[row.split] || row.split : "nothing, no prompt");
  const datasetsOf = (row) => KINDS.map((kind) => row[kind] && clipOf.has(row[kind].source) && clipOf.get(row[kind].source).dataset).filter(Boolean);
  const copiesOf = (row) => (matched(row) && clipOf.has(matched(row).source) ? clipOf.get(matched(row).source).copies : 0);
  const columns = [
    ["Model", (row) => label(row.model)], ["Sample", sampleName], ["Prompt", (row) => row.prompt || "none"],
    ["Content", (row) => (row.content ? row.content.score : -2)], ["Motion", (row) => (row.motion ? row.motion.score : -2)],
    ["Nearest training item", (row) => (matched(row) ? named(matched(row).source, fileOf(matched(row).source)) : "")], ["Copies", copiesOf], ["Prompt describes", splitOf],
  ];
  const [ID, CONTENT, MOTION, CLOSEST, COPIES] = [1, 3, 4, 5, 6];
  const state = {by: CONTENT, down: true, page: 0, size: 50, rows: data.rows, printing: false};
  const heads = columns.map(([name], place) => {
    const head = make("th");
    head.scope = "col";
    head.append(act(name, "", () => {
      state.down = state.by === place ? !state.down : [CONTENT, MOTION, COPIES].includes(place);
      state.by = place;
      update();
    }));
    return head;
  });
  document.querySelector("#table thead tr").append(...heads);
  const options = (id, values) => byId(id).append(...[...new Set(values)].sort().map((value) => new Option(value, value)));
  options("by-split", data.rows.map(splitOf));
  options("by-source", data.clips.map((clip) => clip.dataset));

  const FITS = {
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
    const reaches = (match, least) => Number.isNaN(least) || Boolean(match && match.score >= least);
    return (row) => (!model || row.model === model) && (!split || splitOf(row) === split) && (!source || datasetsOf(row).includes(source))
      && (!wanted || FITS[wanted](Boolean(row.content && row.content.flagged), Boolean(row.motion && row.motion.flagged)))
      && reaches(row.content, content) && reaches(row.motion, motion) && fits(...searched(row));
  };
  const update = () => {
    const value = columns[state.by][1], sign = state.down ? -1 : 1;
    const keyed = data.rows.filter(kept()).map((row) => [value(row), row]);
    state.rows = keyed.sort(([a, one], [b, other]) => sign * compare(a, b) || compare(one.sample, other.sample)).map(([, row]) => row);
    state.page = 0;
    show();
  };
  const cellOf = (row, place) => {
    const [name, value] = columns[place], kind = {[CONTENT]: "content", [MOTION]: "motion"}[place];
    const cell = make("td", undefined, kind || place === COPIES ? "number" : "");
    cell.dataset.label = name;
    if (kind) cell.append(act(score(row[kind]), row[kind] && row[kind].flagged ? "hit" : "", () => openRow(row, kind)));
    else if (place === ID || place === CLOSEST) {
      const name = place === ID && matched(row) ? act("", "", () => openRow(row, "content")) : make("span");
      for (const part of value(row).split(/(?<=[/_])/)) name.append(part, make("wbr"));  // a path breaks between its folders
      cell.append(name, place === ID && !matched(row) ? make("span", row.reason, "file") : "");
    } else cell.textContent = value(row);
    return cell;
  };
  const show = () => {
    const pages = Math.max(1, Math.ceil(state.rows.length / state.size));
    const first = state.printing ? 0 : state.page * state.size, part = state.rows.slice(first, first + (state.printing ? PRINTED : state.size));
    document.querySelector("#table tbody").replaceChildren(...part.map((row) => {
      const line = make("tr");
      line.append(...columns.map((_, place) => cellOf(row, place)));
      return line;
    }));
    heads.forEach((head, place) => head.setAttribute("aria-sort", place !== state.by ? "none" : state.down ? "descending" : "ascending"));
    byId("found").textContent = `${state.rows.length} of ${data.rows.length} samples`;
    byId("unprinted").textContent = state.rows.length > PRINTED ? `${state.rows.length - PRINTED} further rows are not printed.` : "";
    byId("page").textContent = `page ${state.page + 1} of ${pages}`;
    byId("back").disabled = state.page === 0;
    byId("next").disabled = state.page + 1 >= pages;
  };
  for (const id of ["by-model", "by-verdict", "by-split", "by-source"]) byId(id).addEventListener("change", update);
  for (const id of ["by-text", "by-content", "by-motion"]) byId(id).addEventListener("input", update);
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
