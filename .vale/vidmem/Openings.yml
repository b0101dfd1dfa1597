extends: existence
message: "A sentence that begins with '%s' is turned around: the subject comes first."
scope: text
level: error
nonword: true
tokens:
  - '(?<=^|[.!?]\s+|description: (?:>-\s+)?)(?:Of|The same of|Those that)\b'
