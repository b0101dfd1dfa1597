"""The table of `vidmem literature`: the numbers of other papers for an audit. No answer depends on it."""
