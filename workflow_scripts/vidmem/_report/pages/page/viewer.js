// The data of a page: JSON, or base64 of its gzip.
const withData = (then) => {
  const [text, videos] = ["data", "videos"].map((id) => document.getElementById(id).textContent);
  const ready = (data) => then({...data, videos: JSON.parse(videos)});
  if (text.startsWith("{")) return ready(JSON.parse(text));
  const bytes = Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).json().then(ready);
};

// Plays one pair at a time, and takes a person's decisions. It returns a function that opens a pair.
// A pair has: key, rank, kind, score, score_text, finding, title, words, model, span, perhaps further_spans, and two or three sides.
// A span has the seconds at which a match begins on the left and on the right, its length on the right, and the speed of the left.
// A side has: name, role, caption, note, content, perhaps the file that a saved decision names, and what source_files.py says.
// It may have a `still`, which stands in for a missing preview.
// `videos` has the previews by key; see previews.py. `stem` begins the name of a file of saved decisions.
const startViewer = (pairs, videos, labels, stem = "decisions") => {
  const MODES = {1: "side", 2: "flicker", 3: "difference", 4: "flow"};
  const FLICKER_MS = 400;  // under three flashes a second (WCAG 2.3.1)
  const byId = (id) => document.getElementById(id), root = byId("viewer"), scrubber = byId("scrubber");
  const stage = byId("stage");
  const figures = [...stage.children], calm = matchMedia("(prefers-reduced-motion: reduce)").matches;
  // As clock of _base/text.py.
  const clock = (seconds) => {
    const tenths = Math.round(10 * seconds), minutes = Math.floor(tenths / 600);
    const whole = minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, "0")}`;
    return `${whole}:${(tenths % 600 / 10).toFixed(1).padStart(4, "0")}`;
  };
  const moves = pairs.some((pair) => pair.kind === "motion");
  const state = {list: pairs, pair: pairs[0], mode: "side", other: false, previews: false, playing: false, time: 0, range: [0, 0], players: [], seen: true, dirty: true};

  const byKey = new Map(pairs.map((pair) => [pair.key, pair]));
  const decisions = openDecisions(labels, stem, () => state.pair && describe());
  const isOnPage = (step) => byKey.has(step.pair) && pairName(byKey.get(step.pair)) === step.name;
  const save = () => {
    const sides = [...byKey.values()].flatMap((pair) => pair.sides);
    decisions.save(new Map(sides.map((side) => [side.content, side.file || side.name])));
    describe();
  };

  // The viewer's time counts the seconds of the right side from the beginning of the pair's span.
  // Times that are stepped to lie on the border of two frames, and spans are rounded. So frames are taken a little later.
  const INTO_FRAME_S = 0.012;
  // The span that is nearest to a second of the right side. A ping-pong has one for each direction.
  const spanAt = (second) => {
    const distance = ([, start, length]) => Math.max(0, start - second, second - start - length);
    return (state.pair.further_spans || []).reduce((best, span) => (distance(span) < distance(best) ? span : best), state.pair.span);
  };
  // For each player now: the second that it shows, its speed, and the first and last second of its match.
  const positions = () => {
    const right = state.players[1];
    const wanted = state.pair.span[1] + state.time + INTO_FRAME_S;
    const second = right.moves ? right.nearestSecond(wanted) : wanted;
    const [leftStart, rightStart, length, speed] = spanAt(second);
    const lead = speed < 0 ? state.players[0].backwardLead : 0;
    const otherSecond = state.players[2]?.first;
    return [
      {second: leftStart + (second - rightStart) * speed - lead, speed, ends: [leftStart, leftStart + length * speed]},
      {second, speed: 1, ends: [rightStart, rightStart + length]},
      {second: otherSecond, speed: 0, ends: [otherSecond, otherSecond]},
    ];
  };
  // The times that can be played: all that there is of the right side, or else of the left one.
  const timeRange = () => {
    const [left, right] = state.players;
    const [leftStart, rightStart, length, speed] = state.pair.span;
    const leftRange = [left.first, left.last].map((second) => (second - leftStart) / speed).sort((a, b) => a - b);
    if (!right.moves) return left.moves && speed ? leftRange : null;
    const range = [right.first - rightStart, right.last - rightStart];
    // Where the browser cannot reach the last frames of the left side, a copy of them would look different.
    if (left.isCutShort && speed > 0 && !state.pair.further_spans) range[1] = clamp(leftRange[1] - 2 * INTO_FRAME_S, ...range);
    if (left.isCutShort && speed < 0 && !state.pair.further_spans) range[0] = clamp(leftRange[0], ...range);
    // A preview that lacks a part of the match would stand still there, beside frames that it has no counterpart to.
    if (!left.isSource && left.moves && speed && !state.pair.further_spans) {
      if (leftRange[0] > MAX_DRIFT_S) range[0] = clamp(leftRange[0], ...range);
      if (leftRange[1] < length - MAX_DRIFT_S) range[1] = clamp(leftRange[1] - 2 * INTO_FRAME_S, ...range);
    }
    return range;
  };

  const drawTrack = (figure, player, {second, ends}) => {
    const total = Math.max(player.side.seconds || 0, player.last);
    const [bar, head] = figure.querySelector(".track").children;
    bar.parentElement.style.visibility = player.moves ? "" : "hidden";
    bar.style.cssText = `left: ${100 * Math.min(...ends) / total}%; width: ${100 * Math.abs(ends[1] - ends[0]) / total}%`;
    head.style.left = `${100 * player.nearestSecond(second) / total}%`;
    figure.querySelector("time").textContent = total ? clock(player.nearestSecond(second)) : "";
  };
  const drawFrame = (canvas, player, overlay, now) => {
    const context = canvas.getContext("2d");
    const [width, height] = player.size;
    const size = [Math.round(clamp(height, 512, 1080) * width / height), clamp(height, 512, 1080)];
    if (canvas.width !== size[0] || canvas.height !== size[1]) [canvas.width, canvas.height] = size;
    context.globalCompositeOperation = "source-over";
    player.paint(context);
    const warp = (videos[state.pair.key] || {}).warp;
    if (overlay && state.mode === "flicker" && Math.floor(now / FLICKER_MS) % 2) overlay.paint(context, warp);
    if (overlay && state.mode === "difference") {
      context.globalCompositeOperation = "difference";
      overlay.paint(context, warp);
      context.resetTransform();
      context.globalCompositeOperation = "lighter";  // twice as bright
      context.drawImage(canvas, 0, 0);
    }
  };
  // The sides and their seconds are drawn only when all have their frames, so that what is on the screen is in step.
  const draw = (now) => {
    const [left] = state.players;
    const places = positions();
    state.players.forEach((player, place) => {
      const figure = figures[place];
      drawTrack(figure, player, places[place]);
      if (!figure.hidden && player.isReady) drawFrame(figure.firstElementChild, player, place === 1 && left.isReady && left, now);
    });
    stage.setAttribute("aria-busy", false);
  };
  // No browser plays a video backwards, or at an extreme speed. Both sides then seek from frame to frame, and wait for each other.
  const playsBySeeking = () => {
    const {speed} = positions()[0];
    return state.players[0].moves && speed !== 0 && (speed < 0.125 || speed > 8);
  };
  let advancedAt = 0;
  const advance = (now) => {
    const longestStep = playsBySeeking() ? 0.25 : 0.1;
    state.time += Math.min(longestStep, (now - advancedAt) / 1000);
    if (state.time > state.range[1]) state.time = state.range[0];
  };
  const follow = () => {
    const runs = state.playing && state.seen && !playsBySeeking();
    const places = positions();
    state.players.forEach((player, place) => player.follow(places[place].second, runs ? places[place].speed : 0));
  };
  const tick = (now) => {
    const isBusy = () => state.players.some((player) => player.isBusy);
    // Off the screen, a pair is drawn once, so that a print has it.
    if (state.dirty || (state.seen && (state.playing || state.mode === "flicker"))) {
      follow();
      state.dirty = isBusy();
      scrubber.value = state.time;
      if (!state.dirty) draw(now);
      if (state.playing && state.seen && !state.dirty) {
        advance(now);
        follow();
      }
    }
    // The time that a seek takes is part of playing backwards. Otherwise the clock stops while a video loads.
    if (!state.playing || !state.dirty || !playsBySeeking()) advancedAt = now;
    requestAnimationFrame(tick);
  };

  const describe = () => {
    const {pair, players, mode} = state, media = videos[pair.key], name = pairName(pair), word = decisions.wordOf(name);
    const range = timeRange();
    state.range = range || [0, 0];
    Object.assign(scrubber, {min: state.range[0], max: state.range[1]});
    state.time = clamp(state.time, ...state.range);
    state.dirty = true;
    byId("transport").hidden = !range;
    byId("play").textContent = state.playing ? "Pause" : "Play";
    const place = state.list.indexOf(pair), finding = Object.assign(document.createElement("strong"), {textContent: pair.title});
    finding.className = pair.finding === "copy" || pair.title === "memorized" ? "hit" : "";
    byId("pair-head").replaceChildren(place < 0 ? "" : `${place + 1} of ${state.list.length.toLocaleString("en")}: `, finding,
      `, score ${pair.score_text}`, pair.model ? `, ${pair.model}` : "", word ? `. Your decision: ${word}` : "");
    const isLaid = mode === "flicker" || mode === "difference";
    figures.forEach((figure, side) => {
      const own = players[side];
      figure.hidden = !own || (side === 2 && !state.other);
      if (!own) return;
      const part = (tag, text, kind) => Object.assign(document.createElement(tag), {textContent: text, className: kind || ""});
      const how = !own.element ? "no preview" : own.isSource ? "" : own.preview === own.side.still ? "one frame" : own.side.url ? "preview" : "";
      figure.firstElementChild.setAttribute("aria-label", own.side.name);
      figure.querySelector(".notice").textContent = own.element ? "" : `No picture.${own.trouble && ` The file ${own.trouble}.`}`;
      if (!own.element) figure.firstElementChild.width += 0;  // which clears it
      figure.lastElementChild.replaceChildren(`${own.side.role[0].toUpperCase()}${own.side.role.slice(1)}: `, part("strong", own.side.name), " ", part("time", ""), how && ` (${how})`,
        part("span", [own.side.note, own.side.caption].filter(Boolean).join("; "), "file"));
    });
    const told = {
      flicker: "The right picture alternates between both: a copy stands still.", difference: "The right picture is their difference: black where they agree.",
      flow: "Colour shows the direction of motion.",
    }[mode];
    const lacksPreview = !media && players.some((own) => !own.isSource);
    const instead = pair.sides[0].still ? " This one shows its two closest frames." : "";
    const lost = typeof media === "string" ? `No preview: ${media}.` : lacksPreview && `Only the strongest pairs have previews; report.pairs sets their number.${instead}`;
    const troubles = players.filter((own) => own.trouble).map((own) => `The file ${own.side.name} ${own.trouble}.`);
    const noDecoder = players.some((own) => own.lacksDecoder) && "This browser cannot play H.264 videos, so a picture stays empty. Install FFmpeg and restart the browser, or use another one.";
    byId("pair-words").textContent = [pair.words, told, isLaid && !(media || {}).warp && "They are not registered, so they lie frame on frame.", ...troubles, noDecoder || lost].filter(Boolean).join(" ");
    const pressed = {[Object.keys(MODES).find((key) => MODES[key] === mode)]: true, o: state.other, p: state.previews};
    const absent = {4: !players.some((own) => own.preview && own.preview.flow), o: players.length < 3, p: !players.some((own) => own.preview && own.side.url)};
    for (const button of root.querySelectorAll("#decisions button, #modes button")) {
      const key = button.dataset.key;
      button.hidden = Boolean(absent[key]);
      button.disabled = key in DECISIONS ? !name : key === "z" ? !decisions.canUndo(isOnPage) : key === "w" && !decisions.count();
      if (!"zwf".includes(key)) button.setAttribute("aria-pressed", Boolean(pressed[key] || DECISIONS[key] === word));
    }
    const firstSteps = `Decide with C, S or U${moves ? "; content and motion are separate pairs" : ""}. ${range ? "Space plays, and the keys , and . step through frames." : ""}`;
    byId("progress").textContent = decisions.progress() || firstSteps;
  };
  const play = (on) => {
    state.playing = on;
    describe();
  };
  const newPlayer = (side, preview, place) => {
    const prefersPreview = preview && (state.previews || place === 2);
    let shows = side.url && !prefersPreview ? "source" : "preview";
    if (state.mode === "flow" && preview?.flow) shows = "flow";
    return new Player(side, preview, shows, (hasNews) => {
      state.dirty = true;
      if (hasNews) describe();
    });
  };
  const show = (pair, time) => {
    for (const player of state.players) player.close();
    const isNew = time === undefined, media = videos[pair.key] || {};
    const previews = media.sides || [];
    if (state.mode === "flow" && !previews.some((one) => one.flow)) state.mode = "side";
    Object.assign(state, {pair, players: [], time: isNew ? pair.span[2] / 2 : time});
    if (isNew) {
      stage.setAttribute("aria-busy", true);
      for (const canvas of root.querySelectorAll("canvas")) canvas.width += 0;
      releaseFocus();
    }
    state.players = pair.sides.slice(0, previews.length > 2 ? 3 : 2).map((side, place) => newPlayer(side, previews[place] || side.still, place));
    // Without a preview nobody has tested whether a video flashes.
    play(isNew ? !calm && previews.length > 0 && !previews.some((one) => one.flickers) : state.playing);
  };

  const FILTERS = {
    title: (pair) => pair.title, model: (pair) => pair.model || "", source: (pair) => pair.sides[0].name,
    state: (pair) => decisions.wordOf(pairName(pair)) || "not yet",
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
    byId("refusal").textContent = "";
    if (key in DECISIONS && name) {
      decisions.decide(state.pair, DECISIONS[key]);
      move(1);
    } else if (key === "z") {
      const undone = decisions.undo(isOnPage);
      undone === undefined ? describe() : show(byKey.get(undone));
    } else if (key in MODES) {
      const reloads = [state.mode, MODES[key]].includes("flow");
      state.mode = MODES[key];
      reloads ? again() : describe();
    } else {
      const act = {
        ArrowRight: () => move(1), ArrowLeft: () => move(-1), " ": () => play(!state.playing), ",": () => step(-1), ".": () => step(1),
        o: () => { state.other = !state.other; describe(); }, p: () => { state.previews = !state.previews; again(); },
        w: () => decisions.count() && save(), f: () => (document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen?.()),
      }[key];
      if (!act) return false;
      act();
    }
    return true;
  };
  const releaseFocus = connectControls(root, {
    press,
    isInSight: () => state.seen && !root.hidden,
    isDrawn: () => stage.getAttribute("aria-busy") === "false",
    refuse: (why) => { byId("refusal").textContent = `No decision was taken. ${why}`; },
  });
  scrubber.addEventListener("input", () => { state.time = scrubber.valueAsNumber; play(false); });
  if (!pairs.length) return () => {};
  root.hidden = false;
  root.style.setProperty("--above", `${root.offsetTop}px`);  // the buttons then fit the first screen
  new IntersectionObserver((entries) => {
    state.seen = entries.at(-1).isIntersecting;
    for (const {video} of state.seen ? [] : state.players) video?.pause();
  }).observe(root);
  arrange();
  requestAnimationFrame(tick);
  return (pair) => {
    show(pair);
    root.scrollIntoView();
    root.querySelector("[data-key=ArrowRight]").focus({preventScroll: true});
  };
};
