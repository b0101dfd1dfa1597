"""Check the facts of a message, and leave its wording free."""

import re


def assert_states(text, *facts):
    """The text has these words and numbers in this order, none as a part of a longer one."""
    whole = (rf"(?<!\w)(?<!\d\.){re.escape(fact)}(?!\w|\.\d)" for fact in facts)
    assert re.search(".*".join(whole), text, re.DOTALL), (facts, text)
