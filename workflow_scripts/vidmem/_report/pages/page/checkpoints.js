// The grids of prompts by checkpoints; see checkpoints.html.j2. `pairOf` gives the viewer's pair for the button of a cell.

// A cell of a large grid gets its images when it is about to be seen, because loading thousands at once would block the page.
const loadImagesOnDemand = (frame, thumbnails) => {
  const TINY = 48;  // pixels up to which an image is enlarged without blurring
  const FEW_CELLS = 200;
  const loadImagesIn = (part) => {
    for (const image of part.querySelectorAll("img:not([src])")) {
      image.addEventListener("load", () => image.classList.toggle("tiny", Math.max(image.naturalWidth, image.naturalHeight) <= TINY));
      image.src = thumbnails[image.dataset.thumbnail];
    }
  };
  const cells = frame.querySelectorAll(".cell");
  if (cells.length <= FEW_CELLS) return loadImagesIn(frame);
  const observer = new IntersectionObserver((entries) => {
    for (const {target} of entries.filter((entry) => entry.isIntersecting)) {
      loadImagesIn(target);
      observer.unobserve(target);
    }
  }, {root: frame, rootMargin: "300px"});
  for (const cell of cells) observer.observe(cell);
  addEventListener("beforeprint", () => loadImagesIn(frame));
};

// Gives the cells their images, which the page holds only once, and tells each pair where it lies in its grid.
const fillGrids = (pairOf, thumbnails) => {
  for (const frame of document.querySelectorAll(".grid-frame")) loadImagesOnDemand(frame, thumbnails);
  for (const cell of document.querySelectorAll(".grid tbody td")) {
    cell.dataset.label = cell.closest("table").rows[0].cells[cell.cellIndex].querySelector(".name").textContent;
  }
  for (const button of document.querySelectorAll(".grid button")) {
    const [source, sample] = pairOf(button).sides;
    const place = `${button.parentElement.dataset.label}, ${button.closest("tr").querySelector(".name").textContent}`;
    sample.note = [place, sample.note].filter(Boolean).join("; ");
    button.title = `Sample: ${sample.name}\nTraining: ${source.name}`;
    button.disabled = !pairOf(button).isVisible;
  }
};

// The next button of a grid in the direction of an arrow key. Cells without a pair are skipped.
const buttonBeside = (button, [down, right]) => {
  const {rows} = button.closest("table");
  let cell = button.parentElement;
  do {
    cell = rows[cell.parentElement.rowIndex + down]?.cells[cell.cellIndex + right];
  } while (cell && !cell.querySelector("button:enabled"));
  return cell?.querySelector("button");
};

// A grid is one stop of the Tab key, and the arrow keys move inside it.
const enableArrowKeys = (grid) => {
  const DIRECTIONS = {ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0]};
  const buttons = [...grid.querySelectorAll("button:enabled")];
  const makeTabStop = (stop) => buttons.forEach((button) => { button.tabIndex = button === stop ? 0 : -1; });
  makeTabStop(grid.querySelector(".chosen button:enabled") || buttons[0]);
  grid.addEventListener("focusin", (event) => makeTabStop(event.target));
  grid.addEventListener("keydown", (event) => {
    event.stopPropagation();  // else the viewer would decide on its own pair, which is not the one in focus
    const direction = DIRECTIONS[event.key];
    if (!direction || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    // Left and right go on into the next row, so that every pair of a grid with gaps can be reached.
    const next = buttonBeside(event.target, direction) || buttons[buttons.indexOf(event.target) + direction[1]];
    next?.focus({preventScroll: true});
    next?.scrollIntoView({block: "nearest", inline: "nearest"});
  });
};

// A wide grid opens with the chosen checkpoint and the next one in its middle.
const scrollToChosen = (grid) => {
  const frame = grid.parentElement;
  const chosen = grid.querySelector("th.chosen");
  const headWidth = grid.rows[0].cells[0].offsetWidth;
  if (chosen) frame.scrollLeft = chosen.offsetLeft + chosen.offsetWidth - (frame.clientWidth + headWidth) / 2;
  const hint = frame.parentElement.querySelector(".scroll-hint");
  new ResizeObserver(() => {
    hint.hidden = frame.scrollWidth <= frame.clientWidth && frame.scrollHeight <= frame.clientHeight;
  }).observe(frame);
};

// Lets the cells open the viewer, and the viewer lead back to them. `view` opens a pair.
const connectGrids = (pairOf, view) => {
  const back = document.getElementById("to-grid");
  let opened = null;
  const goBack = () => {
    if (document.fullscreenElement) document.exitFullscreen();
    opened?.focus({preventScroll: true});
    opened?.scrollIntoView({block: "center", inline: "nearest"});
  };
  back.addEventListener("click", goBack);
  addEventListener("keydown", (event) => {
    if (event.key === "Escape" && event.target.matches("body, #viewer *")) goBack();
  });
  for (const grid of document.querySelectorAll(".grid")) {
    enableArrowKeys(grid);
    scrollToChosen(grid);
    grid.addEventListener("click", (event) => {
      const button = event.target.closest("button");
      if (!button || button.disabled) return;
      opened = button;
      back.hidden = false;
      view(pairOf(button));
    });
  }
};
