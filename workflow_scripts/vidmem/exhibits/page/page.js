"use strict";
(() => {
  const PRINTED = 1000;  // rows and clips that a print shows at most
  const KINDS = ["content", "motion"];
  const SPLITS = {member: "a training video", image: "a training image", heldout: "a held-out item", "": "no known item"};
  const data = JSON.parse(document.getElementById("data").textContent);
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
  const rowOf = new Map(data.rows.map((row) => [`${row.model}/${row.id}`, row]));
  const score = (match) => (match ? match.score.toFixed(3) : "n/a");
  const placeOf = (clip) => (clip.file && clip.start_s ? `${clip.file}, from second ${clip.start_s}` : clip.file);
  const fileOf = (id) => (clipOf.has(id) ? placeOf(clipOf.get(id)) : "");
  const named = (id, file) => (file ? `${id} (${file})` : id);

  const calm = matchMedia("(prefers-reduced-motion: reduce)").matches;
  // A pair that plays in step by its content or its motion, with buttons below it that hold and step it.
  const player = (row, training, kind) => {
    const about = data.videos[[row.model, row.id, training, kind].join("/")], pair = `${row.id} beside ${training}, by ${kind}`;
    if (!about) return make("p", "This pair has no video: the page includes only the strongest pairs. report.pairs sets their number, and report.videos: beside removes the size limit.", "quiet");
    const box = make("div", undefined, "player"), video = make("video"), buttons = make("p", undefined, "buttons");
    Object.assign(video, {src: about.address, loop: true, muted: true, playsInline: true, preload: "auto"});
    video.setAttribute("aria-label", `training item ${training} beside sample ${row.id}`);
    video.dataset.flickers = about.flickers;
    const named = (text, does, then) => {
      const button = act(text, "", then);
      button.setAttribute("aria-label", `${does} ${pair}`);
      return button;
    };
    const play = named("Play", "Play", () => (video.paused ? video.play() : video.pause()));
    const says = (word) => () => { play.textContent = word; play.setAttribute("aria-label", `${word} ${pair}`); };
    video.addEventListener("play", says("Pause"));
    video.addEventListener("pause", says("Play"));
    const step = (frames) => () => { video.pause(); video.currentTime = Math.max(0, Math.min(video.duration, video.currentTime + frames / about.fps)); };
    const hold = () => { video.pause(); video.currentTime = (about.first + 0.5) / about.fps; };
    // A pair opens on its matching frame. A seek while the page loads would hold the loading up.
    const begin = () => { if (about.first) video.currentTime = (about.first + 0.5) / about.fps; };
    video.addEventListener("loadeddata", () => (document.readyState === "complete" ? begin() : addEventListener("load", begin)), {once: true});
    buttons.append(play, named("Pause at match", "Pause at match of", hold), named("\u25C0", "Previous frame of", step(-1)), named("\u25B6", "Next frame of", step(1)));
    box.append(video, buttons);
    if (about.flickers) box.append(make("p", "This video flickers, so it does not play automatically.", "quiet"));
    return box;
  };
  const playsItself = (video) => !calm && video.dataset.flickers !== "true";
  // A video plays while it is seen, unless the reader wants no movement.
  const seen = new IntersectionObserver((entries) => {
    for (const entry of entries) {
      if (entry.isIntersecting && playsItself(entry.target)) entry.target.play().catch(() => {});
      else entry.target.pause();
    }
  });

  const words = (row, kind, training) => {
    const match = row[kind], limit = data.counts[row.model].limits[kind];
    if (!match) return `No ${kind} score.`;
    const against = match.match === training ? "" : ` against ${named(match.match, fileOf(match.match))}`;
    const place = row.file && match.where ? match.where : `training frame ${match.frames[0]}, generated frame ${match.frames[1]}`;
    const frames = `${place}${match.view ? `, seen ${match.view}` : ""}`;
    const reached = match.dismissed ? "dismissed on review" : match.verified ? "memorized, a verified copy"
      : match.shared ? `a template shared by ${match.shared} training items or more`
      : match.scene ? "the same scene, but no copy" : !match.verdict ? "not flagged"
      : kind === "content" ? "flagged by its score, but no verified copy" : "flagged";
    return `Score by ${kind}: ${score(match)}${against} (threshold ${limit === null ? "none" : limit}): ${reached}; ${frames}.`;
  };
  // A match that a person has looked at can be dismissed: the line goes into the file of labels.
  const dismiss = (row, training, kind) => {
    const line = `corpus-${data.models[row.model].corpus}/${training},generated-${row.model}/${row.id},0,${kind}`;
    const button = act("Not a copy?", "quiet", async () => {
      const shown = make("input", undefined, "line");
      Object.assign(shown, {value: line, readOnly: true});
      shown.setAttribute("aria-label", "Line for the labels file");
      const told = make("span", "Add this line to your labels CSV and run the audit again. A new file needs the header first,second,label,kind and this entry in the configuration: labels: {file: labels.csv}", "quiet");
      button.replaceWith(shown, told);
      shown.select();
      await navigator.clipboard?.writeText(line).catch(() => {});
    });
    button.setAttribute("aria-label", `Dismiss ${row.id} beside ${training}, by ${kind}`);
    return button;
  };
  // A pair: its video by one kind, the scores of some kinds, and what is known of both clips.
  const describe = (row, training, kinds, kind, style) => {
    const box = make(style ? "article" : "div", undefined, style), clip = clipOf.get(training) || {file: "", caption: "", copies: "unknown"};
    box.append(player(row, training, kind), ...kinds.map((name) => make("p", words(row, name, training))));
    if (row.wofs && kinds.includes("motion")) box.append(make("p", `Score by wofs_k (not used for the verdict): ${score(row.wofs)} against ${named(row.wofs.match, fileOf(row.wofs.match))}.`, "quiet"));
    box.append(make("p", `Training item: ${named(training, placeOf(clip))}, copies in training: ${clip.copies}. ${clip.caption ? `Caption: ${clip.caption}` : "No caption."}`));
    box.append(make("p", `Sample: ${named(row.id, row.file)}, ${label(row.model)}. ${row.prompt ? `Prompt: ${row.prompt}` : "No prompt is known."}`));
    if (row[kind] && row[kind].verdict && row[kind].match === training) box.append(dismiss(row, training, kind));
    return box;
  };

  const open = (title, body) => {
    byId("dialog-title").textContent = title;
    byId("dialog-body").replaceChildren(body);
    byId("dialog").showModal();
    const video = byId("dialog-body").querySelector("video");
    if (video && playsItself(video)) video.play().catch(() => {});
  };
  byId("dialog").addEventListener("close", () => byId("dialog-body").replaceChildren());
  const openRow = (row, kind) => {
    const by = row[kind] ? kind : KINDS.find((name) => row[name]);
    open(`${row.id}, ${label(row.model)}`, by ? describe(row, row[by].match, KINDS, by) : make("p", row.reason || "No match."));
  };

  const counts = (row, kind) => row[kind] && !row[kind].dismissed;
  const standing = (match) => (match.verified ? 4 : match.shared ? -4 : 0) + match.score;
  const best = KINDS.map((kind) => [data.rows.filter((row) => counts(row, kind)).sort((a, b) => standing(b[kind]) - standing(a[kind]))[0], kind]).find(([row]) => row);
  if (best) {
    const [row, kind] = best, box = make("figure");
    box.append(player(row, row[kind].match, kind), make("figcaption", `Strongest match, ${row[kind].score.toFixed(2)} of 1. ${row.file && row[kind].where ? `${row[kind].where}. ` : ""}Left: training item ${named(row[kind].match, fileOf(row[kind].match))}. Right: sample ${named(row.id, row.file)} of ${label(row.model)}.`));
    byId("best").append(box);
    box.querySelectorAll("video").forEach((video) => seen.observe(video));
  }

  // Worst matches: the strongest by content, then by motion, one for each training clip of a model.
  for (const model of Object.keys(data.models)) {
    for (const kind of KINDS) {
      const shown = new Set();
      const best = data.rows.filter((row) => row.model === model && counts(row, kind)).sort((a, b) => standing(b[kind]) - standing(a[kind]))
        .filter((row) => !shown.has(row[kind].match) && shown.add(row[kind].match)).slice(0, kind === "content" ? 4 : 2);
      for (const row of best) {
        const card = describe(row, row[kind].match, [kind], kind, "pair");
        byId("worst").append(card);
        const video = card.querySelector("video");
        if (video) seen.observe(video);
      }
    }
  }

  // All prompts.
  const matched = (row) => row.content || row.motion;
  const splitOf = (row) => (data.models[row.model].prompted ? SPLITS[row.split] || row.split : "nothing, no prompt");
  const sourcesOf = (row) => KINDS.map((kind) => row[kind] && clipOf.has(row[kind].match) && clipOf.get(row[kind].match).source).filter(Boolean);
  const copiesOf = (row) => (matched(row) && clipOf.has(matched(row).match) ? clipOf.get(matched(row).match).copies : 0);
  const columns = [
    ["Model", (row) => label(row.model)], ["Sample", (row) => row.id], ["Prompt", (row) => row.prompt || "none"],
    ["Content", (row) => (row.content ? row.content.score : -2)], ["Motion", (row) => (row.motion ? row.motion.score : -2)],
    ["Nearest training item", (row) => (matched(row) ? matched(row).match : "")], ["Copies", copiesOf], ["Prompt describes", splitOf],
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
  options("by-source", data.clips.map((clip) => clip.source));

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
  const searched = (row) => [[row.id, row.file, ...KINDS.flatMap((kind) => (row[kind] ? [row[kind].match, fileOf(row[kind].match)] : []))], [row.prompt]];
  const kept = () => {
    const [model, wanted, split, source] = ["by-model", "by-verdict", "by-split", "by-source"].map((id) => byId(id).value);
    const [content, motion] = KINDS.map((kind) => byId(`by-${kind}`).valueAsNumber), fits = finds(byId("by-text").value);
    const reaches = (match, least) => Number.isNaN(least) || Boolean(match && match.score >= least);
    return (row) => (!model || row.model === model) && (!split || splitOf(row) === split) && (!source || sourcesOf(row).includes(source))
      && (!wanted || FITS[wanted](Boolean(row.content && row.content.verdict), Boolean(row.motion && row.motion.verdict)))
      && reaches(row.content, content) && reaches(row.motion, motion) && fits(...searched(row));
  };
  const update = () => {
    const value = columns[state.by][1], sign = state.down ? -1 : 1;
    const keyed = data.rows.filter(kept()).map((row) => [value(row), row]);
    state.rows = keyed.sort(([a, one], [b, other]) => sign * compare(a, b) || compare(one.id, other.id)).map(([, row]) => row);
    state.page = 0;
    show();
  };
  const cellOf = (row, place) => {
    const [name, value] = columns[place], kind = {[CONTENT]: "content", [MOTION]: "motion"}[place];
    const cell = make("td", undefined, kind || place === COPIES ? "number" : "");
    cell.dataset.label = name;
    if (kind) cell.append(act(score(row[kind]), row[kind] && row[kind].verdict ? "hit" : "", () => openRow(row, kind)));
    else if (place === ID) cell.append(act(row.id, "", () => openRow(row, "content")));
    else cell.textContent = value(row);
    const file = place === ID ? row.file : place === CLOSEST && matched(row) ? fileOf(matched(row).match) : "";
    if (file) {
      const shown = make("span", undefined, "file");
      for (const part of file.split(/(?<=[/_])/)) shown.append(part, make("wbr"));  // a path breaks between its folders
      cell.append(shown);
    }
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

  // Is my clip in there?
  const byTimes = [...data.clips].sort((a, b) => b.content_times + b.motion_times - a.content_times - a.motion_times || compare(a.clip_id, b.clip_id));
  let most = 5;
  const nearest = (clip, kind) => {
    const row = rowOf.get(`${clip[`${kind}_model`]}/${clip[`${kind}_generated`]}`);
    if (!row) return [];
    const text = `${kind}: ${clip[`${kind}_score`].toFixed(3)} (threshold ${clip[`${kind}_threshold`] || "none"}), ${named(row.id, row.file)}, ${label(row.model)} `;
    return [make("br"), text, act("Show the pair", "", () => open(`${clip.clip_id} and ${row.id}`, describe(row, clip.clip_id, KINDS, kind)))];
  };
  const search = () => {
    const fits = finds(byId("clip-text").value), shown = state.printing ? PRINTED : most;
    const found = byTimes.filter((clip) => fits([clip.clip_id, clip.file], [clip.caption]));
    byId("clips-found").textContent = found.length ? `${found.length} of ${data.clips.length} training items, most often matched first`
      : `None of the ${data.clips.length} training items has this name. To search with a video or an image, run: vidmem find FILE [AUDIT.yaml]`;
    byId("clips-more").hidden = found.length <= shown;
    byId("clips-unprinted").textContent = found.length > PRINTED ? `${found.length - PRINTED} further items are not printed.` : "";
    byId("clips").replaceChildren(...found.slice(0, shown).map((clip) => {
      const item = make("li");
      item.append(make("strong", named(clip.clip_id, placeOf(clip))), make("br"), clip.answer, make("br"));
      item.append(make("span", [clip.caption, `copies in training: ${clip.copies}`].filter(Boolean).join("; "), "quiet"));
      item.append(...KINDS.flatMap((kind) => nearest(clip, kind)));
      return item;
    }));
  };
  byId("clip-text").addEventListener("input", () => { most = 5; search(); });
  byId("clips-more").addEventListener("click", () => { most += 100; search(); });
  search();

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
    search();
  };
  addEventListener("beforeprint", () => print(true));
  addEventListener("afterprint", () => print(false));
})();
