// A person's decisions on pairs. The labels file of the run gives the start, and the browser keeps what was changed since.
// All tabs of a page share the changes. Each tab has its own history for undo.
const DECISIONS = {c: "copy", s: "same scene", u: "unrelated"};

// A decision is named by its kind and the contents of both files, so it outlives their names. "" if a content is not known.
const decisionName = (kind, ...contents) => (contents.every(Boolean) ? [kind, ...contents.sort()].join(" ") : "");
const pairName = (pair) => decisionName(pair.kind, pair.sides[0].content, pair.sides[1].content);

// JSON values in localStorage or sessionStorage. What the browser refuses to store is held until the page is closed.
const openStorage = (area) => {
  const refused = new Map();
  const attempt = (action) => {
    try {
      return action(window[area]);
    } catch {
      return undefined;
    }
  };
  return {
    keys: () => [...new Set([...(attempt(Object.keys) || []), ...refused.keys()])],
    get: (key) => (refused.has(key) ? refused.get(key) : attempt((storage) => JSON.parse(storage.getItem(key)))),
    set: (key, value) => {
      refused.set(key, value);
      attempt((storage) => {
        storage.setItem(key, JSON.stringify(value));
        refused.delete(key);
      });
    },
    remove: (key) => {
      refused.delete(key);
      attempt((storage) => storage.removeItem(key));
    },
    isLasting: () => refused.size === 0,
  };
};

// `labels` are the rows of the labels file, and `stem` begins the name of a saved file.
// `onChange` is called when another tab has decided or saved.
const openDecisions = (labels, stem, onChange) => {
  const UNDO_STEPS = 100;
  // Each change has a key of its own, so that two tabs which write at once lose nothing. Its value has:
  //   word: the decision, or "" if it was taken back;
  //   overrides: the earlier words for this pair. If the labels file has yet another one, the file holds;
  //   id: tells this change from a later one of the same pair;
  //   isApplied: whether a run has taken it over from a saved file.
  const CHANGE = `vidmem change ${location.pathname} `;
  const LAST_SAVE = `vidmem last save ${location.pathname}`;
  const HISTORY = `vidmem history ${location.pathname}`;
  const shared = openStorage("localStorage");
  const ofTab = openStorage("sessionStorage");

  const isDecision = (row) => Object.values(DECISIONS).includes(row[2]);
  const given = new Map(labels.filter(isDecision).flatMap(([first, second, word, kind]) =>
    (kind ? [kind] : ["content", "motion"]).map((one) => [decisionName(one, first, second), word])));
  const givenWord = (name) => given.get(name) || "";
  const newId = () => Math.random().toString(36).slice(2);

  let changes = new Map();
  const readChanges = () => {
    const keys = shared.keys().filter((key) => key.startsWith(CHANGE));
    const stored = keys.map((key) => [key.slice(CHANGE.length), shared.get(key)]);
    changes = new Map(stored.filter(([, change]) => Array.isArray(change?.overrides)));
  };
  const wordOf = (name) => {
    const change = changes.get(name);
    return change?.overrides.includes(givenWord(name)) ? change.word : givenWord(name);
  };
  const write = (name, word, id) => {
    const earlier = changes.get(name);
    const overrides = new Set([givenWord(name), ...(earlier ? [earlier.word, ...earlier.overrides] : [])]);
    changes.set(name, {word, overrides: [...overrides], id});
    shared.set(CHANGE + name, changes.get(name));
  };

  // A step of the history has the key of its pair, the name and id of its change, and the word and id before it.
  let history = ofTab.get(HISTORY) || [];
  const setHistory = (steps) => {
    history = steps.slice(-UNDO_STEPS);
    ofTab.set(HISTORY, history);
  };

  // A browser may have stored all changes of a page under one key, as name: [word of the file, new word].
  const adoptStoredChanges = () => {
    const key = `vidmem decisions ${location.pathname}`;
    const stored = Object.entries(shared.get(key) || {}).filter(([name]) => !changes.has(name));
    const adopted = new Map(stored.map(([name, [was, word]]) => [name, {word, overrides: [was], id: newId()}]));
    adopted.forEach((change, name) => shared.set(CHANGE + name, change));
    const steps = (shared.get(`undo of ${key}`) || []).filter(([, name]) => adopted.has(name));
    const stepOf = ([pair, name, wordBefore]) => ({pair, name, wordBefore, id: adopted.get(name).id, idBefore: adopted.get(name).id});
    setHistory([...history, ...steps.map(stepOf)]);
    if (shared.isLasting()) {
      shared.remove(key);
      shared.remove(`undo of ${key}`);
    }
  };
  // A change that the labels file now has is only marked, because a tab with the page of the run before still needs it.
  // It is dropped once the file has lost it again, as after --labels none.
  const settleChanges = () => changes.forEach((change, name) => {
    const isInFile = change.word === givenWord(name);
    if (isInFile && change.word && !change.isApplied) shared.set(CHANGE + name, {...change, isApplied: true});
    if (!isInFile && (change.isApplied || !change.overrides.includes(givenWord(name)))) shared.remove(CHANGE + name);
  });
  readChanges();
  adoptStoredChanges();
  readChanges();
  settleChanges();
  readChanges();
  setHistory(history.filter(({name}) => changes.has(name) && !changes.get(name).isApplied));

  // A page that comes back from the browser's history has missed the events of the storage.
  for (const event of ["storage", "pageshow"]) {
    addEventListener(event, () => {
      readChanges();
      onChange();
    });
  }

  const decided = () => [...new Set([...given.keys(), ...changes.keys()])].filter(wordOf);
  const changed = () => [...changes.keys()].filter((name) => wordOf(name) !== givenWord(name));
  // The place of this tab's last step that can be undone, or -1. What another tab has decided since is not ours to undo.
  const lastStep = (isOnPage) => history.findLastIndex((step) => changes.get(step.name)?.id === step.id && isOnPage(step));

  // Tells whether the decisions are still those that were saved. It is FNV-1a of 32 bits.
  const checksum = () => {
    const text = decided().sort().map((name) => `${name} ${wordOf(name)}`).join("\n");
    let sum = 0x811c9dc5;
    for (let place = 0; place < text.length; place += 1) sum = Math.imul(sum ^ text.charCodeAt(place), 0x01000193);
    return sum;
  };
  const asCsv = (files) => {
    // A spreadsheet would compute a name that begins with a sign.
    const fileOf = (content) => (files.get(content) || "").replace(/^\s*[=+\-@]/, "'$&");
    const rows = decided().map((name) => {
      const [kind, ...contents] = name.split(" ");
      return [...contents, wordOf(name), kind, ...contents.map(fileOf)];
    });
    const header = ["first", "second", "label", "kind", "first_file", "second_file"];
    const otherLabels = labels.filter((row) => !isDecision(row)).map((row) => [...row, "", ""]);
    const quoted = (cell) => `"${cell.replace(/[\x00-\x1f]/g, " ").replaceAll('"', '""')}"`;
    return [header, ...otherLabels, ...rows].map((row) => `${row.map(quoted).join(",")}\n`).join("");
  };
  // A browser renames a download whose name is taken, and does not tell the page. So each save has a name of its own.
  const fileName = (time) => {
    const local = new Date(time - 60000 * new Date(time).getTimezoneOffset());
    return `${stem}-${local.toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-")}.csv`;
  };

  return {
    wordOf,
    count: () => decided().length,
    decide: (pair, word) => {
      readChanges();
      const name = pairName(pair);
      const step = {pair: pair.key, name, id: newId(), wordBefore: wordOf(name), idBefore: changes.get(name)?.id};
      write(name, word, step.id);
      setHistory([...history, step]);
    },
    canUndo: (isOnPage) => lastStep(isOnPage) >= 0,
    // Takes back this tab's last decision, and returns the key of its pair; undefined if there is none.
    undo: (isOnPage) => {
      readChanges();
      const place = lastStep(isOnPage);
      if (place < 0) return undefined;
      const step = history[place];
      write(step.name, step.wordBefore, step.idBefore);
      setHistory(history.slice(0, place));
      return step.pair;
    },
    // Downloads all decisions. `files` gives the name of the file of each content, for people who read them.
    save: (files) => {
      readChanges();
      const time = Math.max(Date.now(), (shared.get(LAST_SAVE)?.time || 0) + 1000);
      const link = document.createElement("a");
      link.href = URL.createObjectURL(new Blob([asCsv(files)], {type: "text/csv"}));
      link.download = fileName(time);
      link.click();
      shared.set(LAST_SAVE, {time, file: link.download, checksum: checksum()});
    },
    // How many pairs are decided, and what to do next; "" before the first decision.
    progress: () => {
      const count = decided().length;
      if (!changed().length) return count ? `${count} decided. The answer on this page includes them.` : "";
      const saved = shared.get(LAST_SAVE);
      let next = "To update the answer, save them with W.";
      if (!count) next = "Run the command again with --labels none.";
      else if (saved?.checksum === checksum()) next = `Saved among your downloads. To update the answer, run the command again with --labels ${saved.file}`;
      const warning = shared.isLasting() ? "" : "This browser forgets them on a reload. ";
      return `${count} decided. ${warning}${next}`;
    },
  };
};
