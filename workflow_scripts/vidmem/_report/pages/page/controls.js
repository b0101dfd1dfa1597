// Passes keys and clicks on to the viewer, except those that were not meant for it or for the pair that it shows.
// `press` acts on a key, and returns whether the key has a meaning. `isDrawn` tells whether the pair has been drawn.
// `refuse` is told why a decision was not taken. The result is to be called whenever another pair is opened.
const connectControls = (root, {press, isInSight, isDrawn, refuse}) => {
  const LOOK_MS = 300;  // nobody judges a pair faster, and some browsers do not count the taps of a double tap
  const [stage, buttons, scrubber] = ["stage", "decisions", "scrubber"].map((id) => document.getElementById(id));
  const changesDecisions = (key) => key in DECISIONS || key === "z" || key === "w";
  const mayRepeat = (key) => ["ArrowLeft", "ArrowRight", ",", "."].includes(key);

  // Space or Enter on a button that has kept the focus would decide on the next pair. Tab leads back to the buttons.
  const releaseFocus = () => {
    if (buttons.contains(document.activeElement)) buttons.focus({preventScroll: true});
  };
  let decidedAt = -Infinity;
  const decide = (key, event) => {
    const isTooSoon = !isDrawn() || event.timeStamp - decidedAt < LOOK_MS;
    decidedAt = event.timeStamp;
    releaseFocus();
    if (isTooSoon) refuse("That came before this pair could be seen.");
    else press(key);
  };

  // A button that is clicked does not take the focus, so Space still plays.
  root.addEventListener("mousedown", (event) => {
    if (!event.target.closest("button")) return;
    event.preventDefault();
    root.focus({preventScroll: true});
  });
  root.addEventListener("click", (event) => {
    const key = event.target.closest("button[data-key]")?.dataset.key;
    if (!key || (event.detail > 1 && changesDecisions(key))) return;
    // A script's click is no slip of the hand.
    if (key in DECISIONS && event.isTrusted) decide(key, event);
    else press(key);
  });

  // After a choice by mouse, the keys belong to the viewer again. A choice by keyboard keeps its menu.
  let byMouse = false;
  root.addEventListener("pointerdown", () => { byMouse = true; });
  root.addEventListener("keydown", () => { byMouse = false; });
  root.addEventListener("change", (event) => byMouse && event.target.blur());

  // Whether a key belongs to the element that has the focus. One with `data-row` stands for another pair.
  const isTaken = (key, element) => (element === scrubber ? key.startsWith("Arrow")
    : element.matches("input, select, textarea, [data-row]") || (key === " " && element.matches("button, summary")));
  const showsFrames = () => {
    const {top, bottom, height} = stage.querySelector("canvas").getBoundingClientRect();
    return Math.min(bottom, innerHeight) - Math.max(top, 0) >= Math.min(height, innerHeight) / 2;
  };
  addEventListener("keydown", (event) => {
    if (!event.key || event.isComposing) return;  // a form that fills itself in sends no key
    const key = event.key.length > 1 ? event.key : event.key.toLowerCase();
    const isShortcut = event.ctrlKey || event.metaKey || event.altKey;
    // The browser would click the button for each repeat of Enter, and also if it is part of a shortcut.
    if (["Enter", " "].includes(key) && event.target.matches("#decisions button") && (event.repeat || isShortcut || !isInSight())) {
      event.preventDefault();
      releaseFocus();
      return;
    }
    if (isShortcut || !isInSight() || isTaken(key, event.target)) return;
    if (event.repeat && !mayRepeat(key)) {
      if (key === " ") event.preventDefault();  // which would scroll
    } else if (!(key in DECISIONS)) {
      if (press(key)) event.preventDefault();
    } else {
      event.preventDefault();
      if (showsFrames()) decide(key, event);
      else refuse("Scroll to the pair first.");
    }
  });
  return releaseFocus;
};
