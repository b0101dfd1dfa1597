# Words between the ends of sentences and brackets. The group is atomic: without that the search takes minutes.
extends: existence
message: "A sentence has at most 25 words."
scope: text
level: error
nonword: true
tokens:
  - '(?<!\S)(?>(?:(?>[^\s()\[\]]+)(?<![.!?:;][*''")]*)\s+){25})[^\s()\[\]]'
