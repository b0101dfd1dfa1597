// Finds an address at which the browser can seek in a file, or says why there is none.

// Why a side does not show its source file, as the end of a sentence that begins with "The file".
const TROUBLES = {
  missing: "is missing, or this browser cannot read it",
  changed: "has changed since it was searched",
  doubt: "is not played, because this browser may show other seconds of it than were compared",
  tooLarge: "is too large for a server that cannot seek: open this page from the disk",
  loading: "is still loading",
};

// A server that ignores range requests, such as `python -m http.server`, leaves a video at its first frame.
// Such a file is downloaded whole. The last few are kept, because one training video is in many pairs.
const MAX_DOWNLOAD_BYTES = 2 ** 30;
const KEPT_FILES = 6;
const keptFiles = new Map();

const askServer = async (url, bytes, signal) => {
  // A page in a sandbox may not fetch what it may play. The player notices if it then cannot seek.
  const response = await fetch(url, {headers: {Range: "bytes=0-0"}, cache: "no-store", signal}).catch(() => null);
  signal.throwIfAborted();
  if (!response) return {url};
  const differs = (found) => Boolean(bytes && found && found !== bytes);
  if (response.status === 206) {
    return differs(Number(response.headers.get("Content-Range")?.split("/")[1])) ? {trouble: TROUBLES.changed} : {url};
  }
  if (!response.ok || bytes > MAX_DOWNLOAD_BYTES) {
    response.body?.cancel();
    return {trouble: response.ok ? TROUBLES.tooLarge : TROUBLES.missing};
  }
  const blob = await response.blob();
  return differs(blob.size) ? {trouble: TROUBLES.changed} : {blob};
};

// Gives the `url` or the `blob` of a file, or one of the TROUBLES as `trouble`. `bytes` is its size, if that is known.
const locateFile = async (url, bytes, signal) => {
  if (/^data:/.test(url) || !location.protocol.startsWith("http")) return {url};
  const found = keptFiles.get(url) || await askServer(url, bytes, signal).catch(() => ({trouble: TROUBLES.missing}));
  keptFiles.delete(url);
  if (!found.trouble) keptFiles.set(url, found);
  if (keptFiles.size > KEPT_FILES) keptFiles.delete(keptFiles.keys().next().value);
  return found;
};
