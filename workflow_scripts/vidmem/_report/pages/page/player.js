// A player shows one side of a pair at a wanted second: from its source file, or else from its preview.
// Seconds count from the first frame of the source file, as everywhere in vidmem. Browsers count otherwise; see findOrigin.
const clamp = (value, low, high) => Math.max(low, Math.min(high, value));

const MAX_DRIFT_S = 0.3;  // how far a video may be from the second that it should show
const MAX_STUCK_S = 0.01;  // the same for one in which the browser cannot seek at all: less than a frame

const newVideo = () => Object.assign(document.createElement("video"), {muted: true, playsInline: true, preload: "auto"});

// Previews are H.264, as most source files are. On Linux, some browsers leave its decoder to the system, which may have none.
const PLAYS_H264 = newVideo().canPlayType('video/mp4; codecs="avc1.64001F"') !== "";

// Waits for an event of a video; false if the video fails first.
const reaches = (video, event) => new Promise((resolve) => {
  video.addEventListener(event, () => resolve(true), {once: true});
  video.addEventListener("error", () => resolve(false), {once: true});
});

// The browser's time of the first frame that a video presents; null if it does not tell. Call it before the video loads.
const firstPresentedTime = (video) => new Promise((resolve) => {
  const PATIENCE = 120;  // frames of the screen, and not seconds, because a tab in the background presents nothing
  const giveUpAfter = (frames) => (frames ? requestAnimationFrame(() => giveUpAfter(frames - 1)) : resolve(null));
  video.addEventListener("error", () => resolve(null));
  video.addEventListener("loadeddata", () => giveUpAfter(video.requestVideoFrameCallback ? PATIENCE : 0), {once: true});
  video.requestVideoFrameCallback?.((_, frame) => resolve(frame.mediaTime));
});

// Whether this browser shows a white frame at the right second of a tiny video; see browser_trials.py.
const runTrial = async (name) => {
  const trial = JSON.parse(document.getElementById("browser-trials").textContent)[name];
  const video = newVideo();
  video.src = `data:video/mp4;base64,${trial.video}`;  // browsers go by the content, whatever the type says
  if (!await reaches(video, "loadeddata")) return false;
  video.currentTime = trial.second;
  if (!await reaches(video, "seeked")) return false;
  await new Promise(requestAnimationFrame);
  const context = document.createElement("canvas").getContext("2d");
  context.drawImage(video, 0, 0);
  return context.getImageData(0, 0, 1, 1).data.every((level) => level > 200);
};
const trialResults = {};
const passesTrial = (name) => (trialResults[name] ||= runTrial(name).catch(() => false));

// The browser's time of the first frame of a source file; null if that is in doubt. Call it before the video loads.
// Chromium keeps the times that the file states. Firefox shifts them, by an amount that depends on the container and the sound.
// So the browser is asked. `timing` is what vidmem found in the file; see source_files.py.
const findOrigin = async (video, timing) => {
  // A busy Chromium may present a frame before it states the size and the duration.
  const [presented] = await Promise.all([firstPresentedTime(video), reaches(video, "loadedmetadata")]);
  const passed = await Promise.all(timing.trials.map(passesTrial));
  if (passed.includes(false)) return null;
  if (presented === null) return timing.first_frame_s === 0 ? 0 : null;
  // Where the sound begins later than the video, Chromium may begin with the sound, and so with a later frame.
  const hasSkippedFrames = video.currentTime > Math.max(0, timing.first_frame_s) + 0.002;
  return hasSkippedFrames ? null : presented;
};

// No browser seeks beyond the duration that it states. For an MP4 with a late first frame, Chromium states too little at first,
// and raises that by a few seconds whenever it has read on. So it is led towards the real end, unless that would take too long.
const extendDuration = async (video, end) => {
  const MAX_MISSING_S = 120;
  let stated = 0;
  while (video.duration > stated && video.duration < end && end - video.duration < MAX_MISSING_S) {
    stated = video.duration;
    video.currentTime = stated - 0.01;
    if (!await reaches(video, "seeked")) return;
    await new Promise(requestAnimationFrame);
  }
};

// Whether a loaded file cannot be the one that the page was made with. A page may read no byte of a local file.
const isAnotherFile = (element, {size, timing}) => {
  const MAX_EXTRA_S = 1;
  if (!size) return false;
  if (!timing) return element.naturalWidth * element.naturalHeight !== size[0] * size[1];  // a browser may turn it
  // A browser stretches one side of a video whose pixels are not square.
  const hasItsSize = size.includes(element.videoWidth) || size.includes(element.videoHeight);
  return !hasItsSize || (Boolean(timing.end_s) && Number.isFinite(element.duration) && element.duration > timing.end_s + MAX_EXTRA_S);
};

class Player {
  // `preview` may be missing. `shows` is "source", "preview" or "flow". `onChange` is called when there is more to show or to tell.
  // `trouble` is one of the TROUBLES if it has given up its source file, or its preview.
  constructor(side, preview, shows, onChange) {
    Object.assign(this, {side, preview, onChange, element: null, trouble: "", closing: new AbortController()});
    if (shows === "source") this.loadSource();
    else this.loadPreview(shows === "flow" ? preview.flow : preview);
  }

  // `first` and `last` are the seconds that it can show, and `origin` is the browser's time of `first`, or null while unknown.
  // `pace` is the browser's seconds in one of ours.
  async loadSource() {
    const PATIENCE_MS = 1000;
    const {side} = this;
    const element = side.seconds > 0 ? newVideo() : new Image();
    this.release();
    Object.assign(this, {isSource: true, first: 0, last: side.seconds || 0, pace: 1, origin: null, isCutShort: false, trouble: ""});
    const standIn = setTimeout(() => this.giveUp(element, TROUBLES.loading), PATIENCE_MS);
    const checking = this.check(element);
    const {trouble} = await this.load(element, side.url, side.bytes);
    clearTimeout(standIn);
    if (this.trouble !== TROUBLES.loading || this.closing.signal.aborted) return this.giveUp(element, trouble || await checking);
    // The preview has stood in during a download, which is now kept.
    if (trouble) this.trouble = trouble;
    else this.loadSource();
    return this.onChange(true);
  }

  // Finds the `origin` of a source file as it loads, or gives one of the TROUBLES.
  async check(element) {
    const LOST_END_S = 0.5;
    const {side} = this;
    const isVideo = element instanceof HTMLVideoElement;
    const origin = isVideo ? await findOrigin(element, side.timing) : await reaches(element, "load").then(() => 0);
    if (origin) await extendDuration(element, origin + side.seconds - side.timing.frame_s / 2);
    if (this.element !== element || !this.size[0]) return TROUBLES.missing;
    if (isAnotherFile(element, side)) return TROUBLES.changed;
    if (isVideo) {
      // If much of the end is missing, the browser is wrong about the file, or the file was replaced since it was searched.
      const reachable = element.duration - origin;
      if (origin === null || reachable < side.seconds - LOST_END_S) return TROUBLES.doubt;
      this.isCutShort = reachable < side.seconds - side.timing.frame_s / 2;
      this.last = Math.min(side.seconds, reachable);
    }
    this.origin = origin;
    this.onChange(true);
    return "";
  }

  async loadPreview(file) {
    const {preview} = this;
    const isVideo = Boolean(file) && preview.frames > 1;
    const first = file ? preview.first_s : 0;
    const last = isVideo ? first + preview.frames / preview.fps : first;
    // A preview is encoded at a whole number of frames a second.
    const pace = isVideo ? preview.fps / Math.max(1, Math.round(preview.fps)) : 1;
    Object.assign(this, {isSource: false, first, last, pace, origin: 0, isCutShort: false});
    this.release();
    if (!file) return;
    const element = isVideo ? newVideo() : new Image();
    this.giveUp(element, (await this.load(element, file.address)).trouble);
  }

  // Gives what locateFile says of the file.
  async load(element, url, bytes) {
    Object.assign(this, {element, sought: null, target: null});
    element.addEventListener("error", () => this.giveUp(element, TROUBLES.missing));
    element.addEventListener("seeked", () => this.checkSeek());
    for (const event of ["load", "loadeddata", "seeked"]) element.addEventListener(event, () => this.onChange(false));
    const found = await locateFile(url, bytes, this.closing.signal);
    if (this.element === element && !found.trouble) element.src = found.url || URL.createObjectURL(found.blob);
    return found;
  }

  // If there is trouble with an element, the preview takes the place of the source file, and nothing that of the preview.
  giveUp(element, trouble) {
    if (!trouble || this.element !== element) return;
    this.trouble ||= trouble;
    this.loadPreview(this.isSource ? this.preview : null);
    this.onChange(true);
  }

  // Frees the decoder.
  release() {
    if (this.element?.src.startsWith("blob:")) URL.revokeObjectURL(this.element.src);
    this.video?.removeAttribute("src");
    this.video?.load();
    this.element = null;
  }

  close() {
    this.closing.abort();
    this.release();
  }

  get video() {
    return this.element instanceof HTMLVideoElement ? this.element : null;
  }

  get moves() {
    return this.last > this.first;
  }

  // Whether it is loading or seeking, so that the other side has to wait.
  get isBusy() {
    const {element, video} = this;
    if (!element) return this.trouble === TROUBLES.loading;
    return this.origin === null || (video ? video.seeking || video.readyState < 2 : !element.naturalWidth);
  }

  // Whether it shows nothing, because it would need the preview of a video and this browser cannot decode one.
  get lacksDecoder() {
    return !PLAYS_H264 && !this.isSource && !this.element && (this.side.seconds > 0 || this.preview?.frames > 1);
  }

  get size() {
    const {element} = this;
    return [element?.videoWidth || element?.naturalWidth || 0, element?.videoHeight || element?.naturalHeight];
  }

  get isReady() {
    return this.size[0] > 0 && !this.isBusy;
  }

  // A backward match begins at the end of a frame, and vidmem's frames last longer than those of a source with a higher rate.
  // The source is in step if it is shown earlier by the difference.
  get backwardLead() {
    return this.isSource && this.video ? Math.max(0, 1 / this.side.fps - this.side.timing.frame_s) : 0;
  }

  nearestSecond(second) {
    return clamp(second, this.first, Math.max(this.first, this.last - 0.008));
  }

  // Brings the video to a second. With a speed above 0 it plays on from there, and with 0 it stands still.
  follow(second, speed) {
    const {video} = this;
    this.checkSeek();
    if (!video || video !== this.video || this.origin === null || video.readyState < 1 || video.seeking) return;
    const wanted = this.origin + Math.max(0.002, this.nearestSecond(second) - this.first) * this.pace;
    const late = wanted - video.currentTime;
    if (speed > 0 && second > this.first && second < this.last - 0.05) {
      video.playbackRate = speed * this.pace * clamp(1 + 3 * late, 0.5, 1.5);
      if (video.paused) video.play().catch(() => {});
      if (Math.abs(late) > MAX_DRIFT_S) this.seek(wanted);
      this.sought = null;
    } else if (this.sought !== wanted) {
      video.pause();
      this.sought = wanted;  // first, because a failed seek begins anew with the preview
      this.seek(wanted);
    }
  }

  seek(time) {
    this.target = time;
    this.video.currentTime = time;
    this.checkSeek();
  }

  // A browser that cannot seek reports no error. It stays where it is, or goes to the first frame.
  checkSeek() {
    const {video, target} = this;
    if (!video || target === null || video.seeking) return;
    this.target = null;
    const short = target - video.currentTime;
    const canSeek = video.seekable.length > 0 && video.seekable.end(video.seekable.length - 1) > 0;
    if ((video.paused ? Math.abs(short) : short) > (canSeek ? MAX_DRIFT_S : MAX_STUCK_S)) this.giveUp(video, TROUBLES.doubt);
  }

  // Fills a canvas with its frame, after an affine map in fractions of the canvas if there is one.
  paint(context, warp) {
    const [width, height] = this.size;
    context.setTransform(context.canvas.width, 0, 0, context.canvas.height, 0, 0);
    if (warp) context.transform(...warp);
    context.imageSmoothingEnabled = height > 64;  // small clips keep their pixels
    context.drawImage(this.element, 0, 0, width, height, 0, 0, 1, 1);
  }
}
