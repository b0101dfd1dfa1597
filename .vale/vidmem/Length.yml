# Numbers, signs and what stands in brackets are no words. A line that begins with a key, an example or a bullet begins a sentence.
# The groups are atomic: without that the search takes minutes.
extends: existence
message: "A sentence has at most 25 words."
scope: text
level: error
nonword: true
tokens:
  - '(?<!\S)(?!Returns:)(?>(?:(?>[''"]?[A-Za-z][A-Za-z''"-]*[,;:]?(?:\s+(?!>>>|(?<=\n *)\* )(?:\([^()]*\)[,;:]?|\[[^\[\]]*\][,;:]?|(?![''"]?[A-Za-z][A-Za-z''"-]*[,;:]?\s)\S+(?<![.!?][*''")}]*))(?=\s))*\s+)(?!(?<=\n *)(?:\w+(?:, \w+)*:|>>>|\*)\s)){25})[A-Za-z]'
