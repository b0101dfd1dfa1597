# Words a sentence, and the percentage of words of more than six letters.
extends: metric
message: "The page has a LIX of %s, above 38. Newspapers have 40 to 50."
level: error
formula: words / sentences + 100 * long_words / words
condition: "> 38"
