"use strict";
// The data of a page: JSON, or base64 of its gzip.
const withData = (then) => {
  const [text, videos] = ["data", "videos"].map((id) => document.getElementById(id).textContent);
  const ready = (data) => then({...data, videos: JSON.parse(videos)});
  if (text.startsWith("{")) return ready(JSON.parse(text));
  const bytes = Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).json().then(ready);
};

// Plays one pair at a time, and records a person's decisions. It returns a function that opens a pair.
// A pair has: key, rank, kind, score, finding, title, words, model, span (both starts, length, speed) and two or three sides.
// A side has: name, role, caption, note, content, url, seconds. `videos` has the previews by key; see _previews.py.
const startViewer = (pairs, videos, labels, saved = "decisions.csv") => {
  const DECISIONS = {c: "copy", s: "same scene", u: "unrelated"}, MODES = {1: "side", 2: "flicker", 3: "difference", 4: "flow"};
  const FLICKER_MS = 400;  // under three flashes a second (WCAG 2.3.1)
  const byId = (id) => document.getElementById(id), root = byId("viewer"), scrubber = byId("scrubber");
  const figures = [...byId("stage").children], calm = matchMedia("(prefers-reduced-motion: reduce)").matches;
  const clamp = (value, low, high) => Math.max(low, Math.min(high, value));
  const clock = (seconds) => `${Math.floor(seconds / 60)}:${(seconds % 60).toFixed(1).padStart(4, "0")}`;
  const moves = pairs.some((pair) => pair.kind === "motion");
  const state = {list: pairs, pair: pairs[0], mode: "side", other: false, previews: false, playing: false, time: 0, range: [0, 0], players: [], seen: true, dirty: true};

  // Decisions are kept by the contents of both files. Those of the labels file are the start, and the browser keeps changes.
  const nameOf = (kind, ...contents) => (contents.every(Boolean) ? [kind, ...contents.sort()].join(" ") : "");
  const pairName = (pair) => nameOf(pair.kind, pair.sides[0].content, pair.sides[1].content);
  const isDecision = (row) => Object.values(DECISIONS).includes(row[2]);
  const given = Object.fromEntries(labels.filter(isDecision).flatMap(([first, second, word, kind]) =>
    (kind ? [kind] : ["content", "motion"]).map((one) => [nameOf(one, first, second), word])));
  const STORE = `vidmem decisions ${location.pathname}`;
  let changes = {}, history = [], kept = true;
  try {
    changes = JSON.parse(localStorage.getItem(STORE)) || {};
    history = JSON.parse(localStorage.getItem(`undo of ${STORE}`)) || [];
  } catch { kept = false; }
  // A change counts while the file says what it said then. Once the file has it, or another word, the file holds.
  changes = Object.fromEntries(Object.entries(changes).filter(([name, [was]]) => was === (given[name] || "")));
  const byKey = new Map(pairs.map((pair) => [pair.key, pair]));
  history = history.filter(([key, name]) => name in changes && byKey.has(key) && pairName(byKey.get(key)) === name);
  const store = () => {
    try {
      localStorage.setItem(STORE, JSON.stringify(changes));
      localStorage.setItem(`undo of ${STORE}`, JSON.stringify(history.slice(-100)));
    } catch { kept = false; }
  };
  store();
  const decisionOf = (name) => (name in changes ? changes[name][1] : given[name] || "");
  const record = (name, word) => {
    changes[name] = [given[name] || "", word];
    if (changes[name][0] === word) delete changes[name];
    store();
  };
  const decided = () => [...new Set([...Object.keys(given), ...Object.keys(changes)])].filter(decisionOf);
  const save = () => {
    const files = new Map([...byKey.values()].flatMap((pair) => pair.sides.map((side) => [side.content, side.name])));
    const rows = decided().map((name) => {
      const [kind, ...contents] = name.split(" ");
      // A spreadsheet would compute a name that begins with a sign.
      return [...contents, decisionOf(name), kind, ...contents.map((one) => (files.get(one) || "").replace(/^\s*[=+\-@]/, "'$&"))];
    });
    const lines = [["first", "second", "label", "kind", "first_file", "second_file"], ...labels.filter((row) => !isDecision(row)).map((row) => [...row, "", ""]), ...rows];
    const text = lines.map((row) => `${row.map((cell) => `"${cell.replace(/[\x00-\x1f]/g, " ").replaceAll('"', '""')}"`).join(",")}\n`).join("");
    Object.assign(document.createElement("a"), {href: URL.createObjectURL(new Blob([text], {type: "text/csv"})), download: saved}).click();
  };

  // A player shows one side: its source file, or else its preview. Both have their own time, so it knows its first second.
  const player = (side, preview, place) => {
    const [start, speed] = place === 2 ? [preview ? preview.first_s : 0, 0] : [state.pair.span[place], place ? 1 : state.pair.span[3]];
    const own = {side, start, speed, preview, element: null, part: preview && preview.part};
    const flow = state.mode === "flow" && preview && preview.flow;
    const load = (isSource) => {
      const address = isSource ? side.url : (flow || preview || {}).address, moves = isSource ? side.seconds > 0 : preview && preview.frames > 1;
      Object.assign(own, {isSource, first: isSource || !preview ? 0 : preview.first_s, element: address ? document.createElement(moves ? "video" : "img") : null});
      own.last = !moves ? own.first : isSource ? side.seconds : own.first + preview.frames / preview.fps;
      // A preview is encoded at a whole number of frames a second.
      own.pace = !isSource && moves ? preview.fps / Math.max(1, Math.round(preview.fps)) : 1;
      if (own.element) {
        const element = own.element, fall = () => { if (isSource && own.element === element) { load(false); describe(); } };
        // A file of another length is no longer the one that was searched.
        element.addEventListener("loadedmetadata", () => (isSource && (!element.videoWidth || element.duration < side.seconds - 0.5) ? fall() : 0));
        element.addEventListener("error", fall);
        for (const event of ["load", "loadeddata", "seeked"]) element.addEventListener(event, () => { state.dirty = true; });
        Object.assign(element, {muted: true, playsInline: true, preload: "auto", src: address});
      }
    };
    load(Boolean(side.url) && !flow && !(preview && (state.previews || place === 2)));
    return own;
  };
  const secondOf = (own) => clamp(own.start + state.time * own.speed, own.first, Math.max(own.first, own.last - 0.02));
  const sync = (own) => {
    const video = own.element;
    if (!video || !video.play || video.readyState < 1 || video.seeking) return;
    const second = secondOf(own), wanted = (second - own.first) * own.pace + 0.005, late = wanted - video.currentTime;
    const runs = state.playing && own.speed >= 0.125 && own.speed <= 8 && second > own.first && second < own.last - 0.05;
    if (runs) video.playbackRate = own.speed * own.pace * clamp(1 + 3 * late, 0.5, 1.5);
    if (runs === video.paused) runs ? video.play().catch(() => {}) : video.pause();
    if (Math.abs(late) > (runs ? 0.3 : 0.015)) video.currentTime = wanted;
  };
  const sizeOf = ({element, part}) => element && [(element.videoWidth || element.naturalWidth || 0) * (part ? 0.5 : 1), element.videoHeight || element.naturalHeight];
  const isReady = (own) => Boolean(own.element && sizeOf(own)[0] && !(own.element.readyState < 2));
  const paint = (context, own, warp) => {
    const [width, height] = sizeOf(own);
    context.setTransform(context.canvas.width, 0, 0, context.canvas.height, 0, 0);
    if (warp) context.transform(...warp);
    context.imageSmoothingEnabled = height > 64;  // small clips keep their pixels
    context.drawImage(own.element, own.part === 2 ? width : 0, 0, width, height, 0, 0, 1, 1);
  };
  const draw = (now) => state.players.forEach((own, place) => {
    const figure = figures[place], canvas = figure.firstElementChild, context = canvas.getContext("2d"), left = state.players[0];
    const total = Math.max(own.side.seconds || 0, own.last), [bar, head] = figure.querySelector(".track").children;
    const ends = [own.start, own.start + state.pair.span[2] * own.speed];
    bar.parentElement.style.visibility = own.last > own.first ? "" : "hidden";
    bar.style.cssText = `left: ${100 * Math.min(...ends) / total}%; width: ${100 * Math.abs(ends[1] - ends[0]) / total}%`;
    head.style.left = `${100 * secondOf(own) / total}%`;
    figure.querySelector("time").textContent = total ? clock(secondOf(own)) : "";
    const isLaid = place === 1 && ["flicker", "difference"].includes(state.mode) && isReady(left);
    if (figure.hidden || !isReady(own)) return;
    const [width, height] = sizeOf(own);
    const size = [Math.round(clamp(height, 512, 1080) * width / height), clamp(height, 512, 1080)];
    if (canvas.width !== size[0] || canvas.height !== size[1]) [canvas.width, canvas.height] = size;
    context.globalCompositeOperation = "source-over";
    paint(context, own);
    const warp = (videos[state.pair.key] || {}).warp;
    if (isLaid && state.mode === "flicker" && Math.floor(now / FLICKER_MS) % 2) paint(context, left, warp);
    if (isLaid && state.mode === "difference") {
      context.globalCompositeOperation = "difference";
      paint(context, left, warp);
      context.resetTransform();
      context.globalCompositeOperation = "lighter";  // twice as bright
      context.drawImage(canvas, 0, 0);
    }
  });
  let before = 0;
  const tick = (now) => {
    const waits = state.players.some(({element}) => element && element.play && !element.error && (element.seeking || element.readyState < 2));
    if (state.seen && state.playing && !waits) state.time += Math.min(0.1, (now - before) / 1000);
    if (state.time > state.range[1]) state.time = state.playing ? state.range[0] : state.range[1];
    if (state.seen && (state.playing || state.dirty || state.mode === "flicker")) {
      [state.dirty, scrubber.value] = [waits, state.time];
      state.players.forEach(sync);
      draw(now);
    }
    before = now;
    requestAnimationFrame(tick);
  };

  const describe = () => {
    const {pair, players, mode} = state, media = videos[pair.key], name = pairName(pair), word = decisionOf(name);
    const moving = players.slice(0, 2).filter((own) => own.last > own.first && own.speed);
    const ranges = moving.map((own) => [own.first, own.last].map((end) => (end - own.start) / own.speed).sort((a, b) => a - b));
    state.range = ranges.length ? ranges.at(-1) : [0, 0];  // all that there is of the right side, or else of the left one
    Object.assign(scrubber, {min: state.range[0], max: state.range[1]});
    state.time = clamp(state.time, ...state.range);
    state.dirty = true;
    byId("transport").hidden = !ranges.length;
    byId("play").textContent = state.playing ? "Pause" : "Play";
    const place = state.list.indexOf(pair), finding = Object.assign(document.createElement("strong"), {textContent: pair.title});
    finding.className = pair.finding === "copy" ? "hit" : "";
    byId("pair-head").replaceChildren(place < 0 ? "" : `${place + 1} of ${state.list.length.toLocaleString("en")}: `, finding,
      `, score ${pair.score.toFixed(2)}`, pair.model ? `, ${pair.model}` : "", word ? `. Your decision: ${word}` : "");
    const isLaid = mode === "flicker" || mode === "difference";
    figures.forEach((figure, side) => {
      const own = players[side];
      figure.hidden = !own || (side === 2 && !state.other);
      if (!own) return;
      const part = (tag, text, kind) => Object.assign(document.createElement(tag), {textContent: text, className: kind || ""});
      const how = !own.element ? "no preview" : own.isSource ? "" : own.side.url ? "preview" : "";
      figure.firstElementChild.setAttribute("aria-label", own.side.name);
      figure.lastElementChild.replaceChildren(`${own.side.role[0].toUpperCase()}${own.side.role.slice(1)}: `, part("strong", own.side.name), " ", part("time", ""), how && ` (${how})`,
        part("span", [own.side.note, own.side.caption].filter(Boolean).join("; "), "file"));
    });
    const told = {
      flicker: "The right picture alternates between both: a copy stands still.", difference: "The right picture is their difference: black where they agree.",
      flow: "Colour shows the direction of motion.",
    }[mode];
    const lost = typeof media === "string" ? `No preview: ${media}.` : players.some((own) => !own.element) && "Only the strongest pairs have previews; report.pairs sets their number.";
    byId("pair-words").textContent = [pair.words, told, isLaid && !(media || {}).warp && "They could not be registered, so they lie frame on frame.", lost].filter(Boolean).join(" ");
    const pressed = {[Object.keys(MODES).find((key) => MODES[key] === mode)]: true, o: state.other, p: state.previews};
    const absent = {4: !players.some((own) => own.preview && own.preview.flow), o: players.length < 3, p: !players.some((own) => own.preview && own.side.url)};
    for (const button of root.querySelectorAll("#decisions button, #modes button")) {
      const key = button.dataset.key;
      button.hidden = Boolean(absent[key]);
      button.disabled = key in DECISIONS ? !name : key === "z" ? !history.length : key === "w" && !decided().length;
      if (!"zwf".includes(key)) button.setAttribute("aria-pressed", Boolean(pressed[key] || DECISIONS[key] === word));
    }
    const count = decided().length, fresh = Object.keys(changes).length;
    byId("progress").textContent = !count && !fresh ? `Decide with C, S or U${moves ? "; content and motion are separate pairs" : ""}. ${ranges.length ? "Space plays, and the keys , and . step through frames." : ""}`
      : `${count} decided. ${!fresh ? "The answer on this page includes them." : !count ? "Run the command again with --labels none."
        : `To update the answer, save, and run the command again with --labels ${saved}.`}${kept ? "" : " This browser forgets them on a reload."}`;
  };
  const play = (on) => {
    state.playing = on;
    describe();
  };
  const show = (pair, time) => {
    for (const {element} of state.players) if (element && element.load) { element.removeAttribute("src"); element.load(); }
    const isNew = time === undefined, media = videos[pair.key] || {};
    // Programs for releases give one video with both sides.
    const previews = media.sides || (media.address ? [1, 2].map((part) => ({...media, part, frames: 16, first_s: pair.span[part - 1] - media.first / media.fps})) : []);
    if (state.mode === "flow" && !previews.some((one) => one.flow)) state.mode = "side";
    Object.assign(state, {pair, players: [], time: isNew ? pair.span[2] / 2 : time});
    for (const canvas of isNew ? root.querySelectorAll("canvas") : []) canvas.width += 0;  // which clears it
    state.players = pair.sides.slice(0, previews.length > 2 ? 3 : 2).map((side, place) => player(side, previews[place], place));
    // Without a preview nobody has tested whether a video flashes.
    play(isNew ? !calm && previews.length > 0 && !previews.some((one) => one.flickers) : state.playing);
  };

  const FILTERS = {
    title: (pair) => pair.title, model: (pair) => pair.model || "", source: (pair) => pair.sides[0].name,
    state: (pair) => decisionOf(pairName(pair)) || "not yet",
  };
  const ORDERS = {"strongest first": () => 0, score: (pair) => -pair.score, finding: FILTERS.title, model: FILTERS.model, "training file": FILTERS.source};
  for (const [id, value] of Object.entries(FILTERS)) {
    const values = id === "state" ? ["not yet", ...Object.values(DECISIONS)] : [...new Set(pairs.map(value))].sort();
    byId(`pairs-${id}`).append(new Option("all", ""), ...values.map((one) => new Option(one, one)));
    byId(`pairs-${id}`).parentElement.hidden = values.length < 2;
  }
  byId("pairs-order").append(...Object.keys(ORDERS).map((name) => new Option(name, name)));
  const arrange = () => {
    const wanted = Object.entries(FILTERS).map(([id, value]) => [value, byId(`pairs-${id}`).value]).filter(([, one]) => one);
    const order = ORDERS[byId("pairs-order").value], compare = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
    state.list = pairs.filter((pair) => wanted.every(([value, one]) => value(pair) === one)).sort((a, b) => compare(order(a), order(b)) || a.rank - b.rank);
    show(state.list[0] || state.pair);
    if (!state.list.length) byId("pair-head").prepend("No pair fits these filters. Still shown: ");
  };
  root.querySelector("form").addEventListener("change", arrange);
  // After a choice by mouse, the keys belong to the viewer again. A choice by keyboard keeps its menu.
  let byMouse = false;
  root.addEventListener("pointerdown", () => { byMouse = true; });
  root.addEventListener("keydown", () => { byMouse = false; });
  root.addEventListener("change", (event) => byMouse && event.target.blur());

  const move = (by) => {
    const next = state.list[state.list.indexOf(state.pair) + by];
    next ? show(next) : describe();
  };
  const step = (by) => {
    state.time += by / ((state.players[1].preview || {}).fps || 8);
    play(false);
  };
  const press = (key) => {
    const name = pairName(state.pair), again = () => show(state.pair, state.time);
    if (key in DECISIONS && name) {
      byKey.set(state.pair.key, state.pair);  // the search of the training data opens further pairs
      history.push([state.pair.key, name, decisionOf(name)]);
      record(name, DECISIONS[key]);
      move(1);
    } else if (key === "z" && history.length) {
      const [pair, ...former] = history.pop();
      record(...former);
      show(byKey.get(pair));
    } else if (key in MODES) {
      const reloads = [state.mode, MODES[key]].includes("flow");
      state.mode = MODES[key];
      reloads ? again() : describe();
    } else {
      const act = {
        ArrowRight: () => move(1), ArrowLeft: () => move(-1), " ": () => play(!state.playing), ",": () => step(-1), ".": () => step(1),
        o: () => { state.other = !state.other; describe(); }, p: () => { state.previews = !state.previews; again(); },
        w: () => decided().length && save(), f: () => (document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen?.()),
      }[key];
      if (!act) return false;
      act();
    }
    return true;
  };
  root.addEventListener("click", (event) => { const button = event.target.closest("button"); if (button) press(button.dataset.key); });
  scrubber.addEventListener("input", () => { state.time = scrubber.valueAsNumber; play(false); });
  addEventListener("keydown", (event) => {
    const key = event.key.length > 1 ? event.key : event.key.toLowerCase(), at = event.target;
    const isTaken = at === scrubber ? key.startsWith("Arrow") : at.matches("#viewer select") ? !"csuzw".includes(key) : at.matches("input, select, textarea") || (key === " " && at.matches("button, summary"));
    if (event.repeat && key in DECISIONS) return;  // a key that is held would decide on pairs unseen
    if (state.seen && !isTaken && !event.ctrlKey && !event.metaKey && !event.altKey && press(key)) event.preventDefault();
  });
  if (!pairs.length) return () => {};
  root.hidden = false;
  root.style.setProperty("--above", `${root.offsetTop}px`);  // the buttons then fit the first screen
  new IntersectionObserver((entries) => {
    state.seen = entries.at(-1).isIntersecting;
    for (const {element} of state.seen ? [] : state.players) element?.pause?.();
  }).observe(root);
  arrange();
  requestAnimationFrame(tick);
  return (pair) => {
    show(pair);
    root.scrollIntoView();
    root.querySelector("[data-key=ArrowRight]").focus({preventScroll: true});
  };
};
