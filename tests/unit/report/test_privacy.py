"""An answer that rests on unread files counts them where it is sent on."""

from vidmem._audit.decide.answers import cause_of
from vidmem._base.text import sentence
from vidmem._report.checkpoint_answer import excused_sentence
from vidmem._report.notes import left_out_notes
from vidmem._report.phrases import unread_files
from vidmem._report.privacy import verdict_to_send

TRAINING = {"n_unread": 2, "unread": [{"file": "secret.rar", "reason": "unpack it"}]}
UNUSABLE = {"status": "missing", "cause": "it links to secret.png"}


def test_stored_sentences_lose_their_files():
    reason = unread_files(TRAINING, "training")
    content = {"reason": reason, "text": f"{sentence(reason)} 1 of 2 could not be compared{cause_of(UNUSABLE)}."}
    runs = [{"excused": [name], "answer": excused_sentence([name])} for name in ("secret.jpg", "shown.jpg")]
    model = {"content": content, "coverage": {"training": TRAINING}, "unusable": {"training": UNUSABLE}, "training_runs": runs}
    sent = verdict_to_send({"models": {"m": model}}, ["shown.jpg"])["models"]["m"]
    counted = "2 files may hold training data and were not read"
    assert sent["content"] == {"reason": counted, "text": f"{counted}. 1 of 2 could not be compared (most often missing)."}
    assert [run["answer"].partition(" are")[0] for run in sent["training_runs"]] == [
        "Copies of 1 training item",
        "Copies of shown.jpg",
    ]
    assert "secret" in model["content"]["reason"]


def test_notes_on_files_that_were_left_out_have_a_text_without_them():
    group = {"reason": "named as samples", "n": 1, "files": ["secret.png"]}
    notes = list(left_out_notes({"held_out_arrays": ["secret.npy"], "left_out": [group]}, "training"))
    assert [("secret" in note.text, "secret" in (note.to_send or note.text)) for note in notes] == [(True, False)] * 2
