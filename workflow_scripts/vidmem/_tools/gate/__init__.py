"""The gate: is a model that was audited now worse than one that was audited before, or worse than a limit?

Start with comparison.py, which compares two verdicts. limits.py checks a single one.

Special cases:
    * A verdict of 0.7.0 or earlier may count other takes of a scene as copies or versions, and missed copies at unusual
      speeds. So `new_copies` and `new_sources` may count what only today's rules find.
    * A verdict of 0.6.0 or earlier missed some copies of tiny images. Where names tell the prompts, the gate compares its rate
      of samples. It cannot verify a corpus in video2dataset's tars, but still compares.
    * A verdict of 0.5.0 or earlier takes the versions of an image or shot for separate sources. Copies on sheets that it did
      not split count as new. Files, sheets and noisy samples that it overlooked are only named. If it was made on another kind
      of processor, unchanged samples are compared like new ones.
    * A verdict of 0.4.0 or earlier knows no margins, so `new_sources` may count more. Its unread documents, event files and
      sheets do not fail the rule `missing`.
    * A verdict of 0.3.0 or earlier names only its copies and its ten strongest matches. If all ten are flagged, `new_sources`
      is not enforced. Copies of Parquet rows that it could not read count as new.
    * Against a verdict of 0.2.0 or earlier, samples count as unchanged if their first frames and length are. Among other
      samples, a copy that both models make can count as new.
    * The protocol of the video paper changed after 0.6.0. Against an older verdict, the gate names that, and compares as the
      next points say. It recognizes the shipped configurations by the names of their models and corpora.
    * With `motion.filter.per_frame` or `motion.search: pairs`, a rise of the motion rate fails unless the model is unchanged.
      Pairs mostly give lower rates, which can hide a rise. If either audit has no motion rate, the row passes.
    * Where vidmem chooses other prompts, the gate compares the common ones, however few. Copies from new prompts fail unless
      the model is unchanged. It still enforces `gate.common` if a file of prompts has no `limit`, if the number of prompts
      differs, or if more prompts changed than videos are missing. Where many are missing, it can overlook that you changed the
      prompts.
    * The gate compares the first 1,000 samples of `ramvid`, and passes the retired models `lavie-laion` and
      `videocrafter-laion`.
    * A model counts as unchanged if it has the same samples, or if it has the same weights and no common prompt is newly
      memorized.
"""
