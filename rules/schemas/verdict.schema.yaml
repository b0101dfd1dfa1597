# Generated from the records in `workflow_scripts/vidmem/_records` by `python -m docs.generate`. Do not edit it by hand.
$schema: https://json-schema.org/draft/2020-12/schema
title: verdict of a vidmem audit
type: object
additionalProperties: false
required: [format, run, summary, answer, not_done, provenance, models]
properties:
  format:
    enum: [3]
    description: Number of this layout.
  run: {type: string, description: Name of the run.}
  outcome: {$ref: '#/$defs/Outcome', description: The answers in the words of the terminal. Scripts should read this.}
  summary:
    type: array
    items: {type: string}
    description: The answer as printed at the end of a run. Only a line with a path or a command has over 80 characters.
  compared:
    type: array
    items: {type: string, minLength: 1}
    description: Which of two models memorizes more. Only models with the same prompts and corpus are compared.
  answer: {$ref: '#/$defs/AnswerSettings', description: The section `answer` of the configuration.}
  not_done:
    type: array
    items: {$ref: '#/$defs/NotDone'}
    description: Results that are not defined for a model. No rate replaces them.
  provenance: {$ref: '#/$defs/Provenance', description: 'The code, the weights and the data behind the numbers.'}
  models:
    type: object
    additionalProperties: {$ref: '#/$defs/ModelVerdict'}
    description: The verdict on each model, by its name.
$defs:
  Outcome:
    type: object
    additionalProperties: false
    required: [answer, models]
    properties:
      answer:
        enum: [memorized, inconclusive, no evidence]
        description: The first of these that holds for any model, by any kind.
      models:
        type: object
        additionalProperties: {$ref: '#/$defs/ModelOutcome'}
        description: The same for each model, by its name.
  ModelOutcome:
    type: object
    additionalProperties: false
    required: [answer, content, n_compared, n_memorized, n_copies]
    properties:
      answer:
        enum: [memorized, inconclusive, no evidence]
        description: The first of these that holds by any kind.
      content: {type: string, description: The answer on content.}
      motion: {type: string, description: The answer on motion.}
      regions: {type: string, description: The answer on regions.}
      n_compared: {type: integer, description: Samples that have a score by content.}
      n_memorized: {type: integer, description: Samples that are memorized.}
      n_copies: {type: integer, description: Samples that are verified copies.}
  AnswerSettings:
    type: object
    additionalProperties: false
    required: [margin, missing]
    properties:
      margin: {type: number, description: A memorization rate that an audit should be able to rule out.}
      missing: {type: number, description: 'Largest share of training items that could not be compared, and of prompts that failed.'}
      enforce_margin: {type: boolean, description: Whether an audit that cannot rule out `margin` is inconclusive.}
  NotDone:
    type: object
    additionalProperties: false
    required: [model, what, status, reason]
    properties:
      model: {type: string, description: Name of the model.}
      what:
        enum: [content detection, motion detection, guard, inversion, mitigation]
        description: The analysis.
      status:
        enum: [not_defined]
        description: Its status.
      reason: {type: string, minLength: 1, description: Why it does not apply.}
  Provenance:
    type: object
    additionalProperties: false
    required: [vidmem, commit, seed, config_sha256, corpus_sha256, computed_by]
    properties:
      vidmem: {type: string, description: Version of vidmem.}
      method: {type: integer, description: Number of its method. It rises with each version in which the same samples and data
          can get other findings.}
      commit:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: Commit of the code. It ends in `-dirty` if the checkout was edited.
      seed: {type: integer, description: Seed of the run.}
      config_sha256: {type: string, description: Hash of the completed configuration.}
      corpus_sha256: {type: string, description: 'Hash of the training items. It depends on the processor, so compare `corpus`.'}
      corpus: {$ref: '#/$defs/CorpusIdentity', description: What the gate recognizes the training and held-out data by.}
      computed_by:
        type: array
        items: {type: string}
        description: Descriptor preset and flow estimator of the scores, each with the start of its weights' SHA-256.
      weights: {type: string, description: Where the weights of the descriptor come from.}
  CorpusIdentity:
    type: object
    additionalProperties: false
    required: [items_sha256, files_sha256, has_all_files, pixels_sha256]
    properties:
      items_sha256: {type: string, description: 'Hash of the ids, captions, splits, stated copies, frame counts and statuses.'}
      files_sha256:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: Hash of the files of up to 1,000 items of each corpus, and of how they are read; null if one is gone.
      has_all_files: {type: boolean, description: Whether that hash covers every item that was compared.}
      pixels_sha256: {type: string, description: Hash of the decoded first windows. Another machine may give another.}
  ModelVerdict:
    type: object
    additionalProperties: false
    required: [label, corpus, content, motion, prompted, prompts, n_prompts, n_ok, n_failed, replayed, training, generated_sha256,
      model]
    properties:
      label: {type: string, description: Display name of the model.}
      corpus: {type: string, description: Name of the corpus that it is compared with.}
      descriptor: {type: string, description: 'Present if another descriptor than SSCD compared the frames: its name, such as
          `resnet-288`.'}
      content: {$ref: '#/$defs/KindVerdict', description: 'The answer on content, with its rates and matches.'}
      motion: {$ref: '#/$defs/KindVerdict', description: The same on motion.}
      regions: {$ref: '#/$defs/KindVerdict', description: 'The same on regions, if the configuration enables them.'}
      notes:
        type: array
        items: {type: string, minLength: 1}
        description: What limits or explains the answers, the most important first.
      note_data:
        type: array
        items: {$ref: '#/$defs/StoredNote'}
        description: The same notes as data.
      prompted: {type: boolean, description: 'Whether the model takes a prompt. If not, every sample counts as a prompt.'}
      prompts:
        type: array
        items: {type: string}
        description: Ids of all prompts, sorted.
      prompt_choice: {$ref: '#/$defs/PromptChoice', description: 'Present if the prompts are captions of the corpus, or a part
          of a file.'}
      n_prompts: {type: integer, minimum: 0, description: 'Number of prompts in the audit, the denominator of the rates by score.'}
      n_ok: {type: integer, minimum: 0, description: Prompts that have a usable sample.}
      n_failed: {type: integer, minimum: 0, description: Prompts that failed or were skipped. They count as not memorized.}
      replayed:
        type: object
        propertyNames:
          enum: [content, motion, regions]
        additionalProperties:
          type: array
          items: {type: string}
        description: Ids of the prompts that the rate by score counts, by kind.
      replayed_scores:
        type: object
        propertyNames:
          enum: [content, motion, regions]
        additionalProperties:
          type: object
          additionalProperties:
            anyOf:
            - {type: number}
            - {type: 'null'}
        description: The best score of each prompt in `replayed`. With it the gate counts at another threshold.
      names:
        type: object
        additionalProperties: {type: string}
        description: The file or prompt behind each flagged or memorized id.
      training: {$ref: '#/$defs/TrainingItems', description: 'Number of training items, and how many could be compared.'}
      training_sources: {$ref: '#/$defs/TrainingSources', description: The sources that the training files are of.}
      unusable:
        type: object
        propertyNames:
          enum: [training, held_out, generated]
        additionalProperties: {$ref: '#/$defs/Unusable'}
        description: Items that could not be compared, for each side that has any.
      coverage: {$ref: '#/$defs/Coverage', description: 'Seconds compared, out of the seconds present. Unusable items are not
          counted.'}
      read_as: {$ref: '#/$defs/ReadAs', description: 'Conventions by which the files were read, such as frames, grids or transparency.'}
      levels:
        type: array
        items: {$ref: '#/$defs/Levels'}
        description: The values that were read as black and white, for items that come from arrays.
      leaks:
        type: array
        items: {$ref: '#/$defs/Leak'}
        description: Held-out items that duplicate a training item, or are of its video. No baseline counts them.
      doubt: {type: string, description: 'Why the samples may be broken, such as that they are all alike. A low rate is then uninformative.'}
      doubt_code: {type: string, description: The code of `doubt`.}
      without_input: {$ref: '#/$defs/SomeOf', description: 'Compared samples without an input, out of all. Present if others have
          one, because no sample is ranked then.'}
      first_frame_matches: {$ref: '#/$defs/SomeOf', description: 'Flagged samples that match only the first frame of a training
          video, out of all flagged ones. The model may have been given these frames. Absent once the model has the key `first_frames`.'}
      shared: {$ref: '#/$defs/SomeOf', description: 'Samples that match several training items by content, out of those that match
          any. Present if they are the majority. They may share a logo or a layout rather than a scene.'}
      reviewed: {$ref: '#/$defs/Review', description: What a person's decisions changed.}
      checkpoints:
        type: array
        items: {$ref: '#/$defs/CheckpointRow'}
        description: A row for each step of each training run, in order. Present if the names of the samples state steps.
      training_runs:
        type: array
        items: {$ref: '#/$defs/RunVerdict'}
        description: The answer on each training run.
      possible_steps: {$ref: '#/$defs/PossibleSteps', description: 'Present if a number in the names of the samples may be a step,
          but was not read.'}
      generated_sha256: {type: string, pattern: '^[0-9a-f]{64}$', description: Hash of the samples. It depends on the processor.}
      samples_sha256: {type: string, description: 'Hash of the samples'' files if they were read whole, and else of their frames.'}
      model: {$ref: '#/$defs/ModelFiles', description: Where the model or its samples lie.}
  KindVerdict:
    type: object
    additionalProperties: false
    required: [share, low, high, answer, reason, definition, worst, n_scored, tries, held_out, difference]
    properties:
      share:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: 'The rate by score: the prompts that reach the threshold, copies or not. It is null if nothing has a score.'
      low:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Lower end of its interval.
      high:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Upper end of its interval.
      answer:
        enum: [replays, no evidence, inconclusive, not defined]
        description: The answer. `replays` means memorized.
      rule: {type: string, description: The rule that gave the answer.}
      reason: {type: string, minLength: 1, description: 'Why the answer is this one, and which seconds were not compared.'}
      reason_code: {type: string, description: 'The codes of `reason`, for what `rule` does not tell.'}
      text: {type: string, description: 'Why the answer is this one, as the terminal, the page and the statement say it.'}
      remedy: {type: string, description: What would settle an inconclusive answer.}
      rests_on: {$ref: '#/$defs/DecidingRate', description: 'The rate that the answer rests on, beside its baseline.'}
      bound: {type: number, minimum: 0, maximum: 1, description: 'The highest memorization rate that could have gone unnoticed,
          at the measured `recall`. 1 rules out no rate.'}
      recall: {$ref: '#/$defs/StatedRecall', description: What the search finds of edited copies.}
      definition: {$ref: '#/$defs/Definition', description: 'The metric, the threshold and the other settings that define memorization,
          as in the section of the configuration.'}
      worst:
        type: array
        items: {$ref: '#/$defs/StoredMatch'}
        maxItems: 10
        description: The strongest matches, copies first.
      memorized: {$ref: '#/$defs/MemorizedRate', description: 'Samples that are verified copies, or single out one training source
          by a wider margin than real items do. Only content has this key.'}
      verified: {$ref: '#/$defs/VerifiedCopies', description: Samples whose pixels confirm a copy. Only content has this key.}
      findings:
        anyOf:
        - {$ref: '#/$defs/Findings'}
        - {type: 'null'}
        description: The rates of copies and of scenes. Only content has this key, and it is null for a model that is given frames.
      templates: {$ref: '#/$defs/Templates', description: 'Samples that show a template which many training items have, such as
          a watermark.'}
      n_copies: {type: integer, minimum: 0, description: 'For motion: the verified copies that also match their source by it.'}
      per_sample:
        anyOf:
        - {$ref: '#/$defs/ComparedRate'}
        - {type: 'null'}
        description: Rate of flagged samples outside templates, with an interval that is clustered by prompt; null without a score.
      beyond_input:
        anyOf:
        - {$ref: '#/$defs/ComparedRate'}
        - {type: 'null'}
        description: 'For a model that is given frames, the rate that decides: flagged samples among those that do not start from
          a held-out video. Its baseline is the rate at which the others reproduce their true continuations.'
      n_scored: {type: integer, minimum: 0, description: Prompts that have a score. The others count as not memorized.}
      tries: {type: integer, minimum: 1, description: Samples of a prompt of which any counts; 1 if all must be memorized.}
      held_out:
        anyOf:
        - {$ref: '#/$defs/ScoreBaseline'}
        - {type: 'null'}
        description: The baseline of `share`, which a model must exceed; null without real items.
      against_training:
        enum: [true]
        description: Present if the answer's baseline consists of training items, although `held_out` has held-out ones.
      difference:
        anyOf:
        - {$ref: '#/$defs/Difference'}
        - {type: 'null'}
        description: Excess of the rate over its baseline; null without a baseline.
      calibrated: {$ref: '#/$defs/CalibratedAnswer', description: 'The answer at a calibrated threshold. Absent if the threshold
          in force is calibrated, or if there are too few items.'}
      dismissed: {$ref: '#/$defs/Dismissed', description: Prompts whose matches were dismissed by the label 0. `share` still counts
          them.}
  DecidingRate:
    type: object
    additionalProperties: false
    required: [n, rate, low, high, baseline, counts, count]
    properties:
      n: {type: integer, minimum: 1, description: Items that have a score.}
      rate: {type: number, minimum: 0, maximum: 1, description: The fraction of them that count.}
      low: {type: number, minimum: 0, maximum: 1, description: Lower end of its interval.}
      high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
      baseline:
        anyOf:
        - {$ref: '#/$defs/Rate'}
        - {type: 'null'}
        description: The rate of real items; null without any.
      counts:
        enum: [memorized samples, copies, flagged samples, flagged prompts, scenes]
        description: What is counted.
      count: {type: integer, minimum: 0, description: How many of the `n` count.}
  Rate:
    type: object
    additionalProperties: false
    required: [n, rate, low, high]
    properties:
      n: {type: integer, minimum: 1, description: Items that have a score.}
      rate: {type: number, minimum: 0, maximum: 1, description: The fraction of them that count.}
      low: {type: number, minimum: 0, maximum: 1, description: Lower end of its interval.}
      high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
  StatedRecall:
    type: object
    additionalProperties: false
    required: [found, n]
    properties:
      found: {type: integer, minimum: 0, description: 'Copies that the search finds at this threshold, or by content passes on
          to verification.'}
      n: {type: integer, minimum: 0, description: All copies. It is 0 if recall was not measured.}
      text: {type: string, description: 'For motion: the recall in words, with which the answer''s `text` ends.'}
  Definition:
    type: object
    additionalProperties: true
    required: [metric, threshold]
    properties:
      metric: {type: string, description: Name of the metric.}
      threshold:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: The threshold in force, also where the calibration chose it. It is null if another encoder has none.
      samples: {type: string, description: 'Whether `any` sample of a prompt makes it count, or `every` one must.'}
      k: {type: integer, description: 'For motion: frame pairs of a window.'}
      false_positive_rate: {type: number, description: 'Present if the threshold is calibrated: the rate that it was chosen for.'}
      uncalibrated: {$ref: '#/$defs/Uncalibrated', description: 'Present if the threshold should have been calibrated, and another
          is in force, or none.'}
  Uncalibrated:
    type: object
    additionalProperties: false
    required: [n, needs]
    properties:
      n: {type: integer, description: Real sources that the calibration had.}
      needs: {type: integer, description: Real sources that its false-positive rate needs.}
      reason: {type: string, description: 'The reason, if there is another one than their number.'}
      reason_code: {type: string, description: The code of `reason`.}
  StoredMatch:
    type: object
    additionalProperties: false
    required: [score, flagged, view, generated, training, memorized, prompt, generated_frame, training_frame, caption, copies,
      preset, search]
    properties:
      generated_file: {type: string, description: 'File of the sample, as its folder or list names it. Without a file, the table
          has the clip id.'}
      generated_s:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: Start of the matching segment in the sample, in seconds. An image has none.
      training_file: {type: string, description: 'File or URL of the training item, as its folder or list names it. Without a
          file, the table has the clip id.'}
      training_s:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: Start of the segment in the training file, in seconds. An image has none.
      duration_s:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: Length of the segment in the sample, in seconds. It is 0 for one moment. `ofs_k` and `wofs_k` match `k` frame
          pairs, and an audit of windows matches one frame by content.
      score: {type: number, description: Score of the pair by the verdict's metric. A sample without a match has none.}
      flagged: {type: boolean, description: Whether the pair is similar enough to deserve a look.}
      speed:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: Seconds of the training video in a second of the sample. It is negative for a copy that runs backwards.
      view: {type: string, description: 'The transform under which the pair matches: `cropped`, `squashed`, `padded` or `mirrored`;
          empty for none.'}
      generated: {type: string, description: Clip id of the sample.}
      training: {type: string, description: Clip id of the training item; empty if the sample has no match.}
      verified: {type: boolean, description: 'Whether the pixels show a copy. A verdict leaves it out for motion and regions,
          which are not verified.'}
      memorized: {type: boolean, description: Whether the sample reproduces one particular source.}
      versions: {type: integer, description: 'Training files that show its picture or shot, itself among them. A list''s column
          `copies` does not count. The table has no number if they were not sought, as for a weak match. A verdict has it only
          above 1.'}
      more_versions: {type: boolean, description: Whether the training item has further versions that were not tested.}
      prompt: {type: string, description: 'The prompt of the sample; empty if it has none, or if none is known.'}
      generated_frame: {type: integer, description: The frame of the sample that gave the score.}
      training_frame: {type: integer, description: The frame of the training item that gave the score.}
      caption: {type: string, description: The caption of the training item.}
      copies: {type: integer, description: 'How often training saw the item, as its list or folder states.'}
      preset: {type: string, description: The descriptors or the optical flow that the score was computed from.}
      search: {type: string, description: 'How the training data was searched, such as `exact`.'}
      shared: {type: integer, description: 'Training items that share the template which explains the match, such as a watermark.'}
      scene: {type: boolean, description: 'Whether the pair is known to show the same scene, and to be no copy.'}
      regularization: {type: boolean, description: Whether the training item is a regularization image.}
      checkpoint: {type: string, description: 'The checkpoint that made the sample, such as `step 500`, if the name of its file
          states one.'}
      generated_box:
        type: array
        items: {type: number}
        description: 'For regions: left, top, width and height of the matching region in the sample, as fractions of the frame.'
      training_box:
        type: array
        items: {type: number}
        description: 'For regions: the same in the training item.'
      training_seconds:
        type: array
        items: {type: number}
        description: 'For regions: the first and the last matching second of the training file. An image and an unflagged pair
          have none.'
      generated_seconds:
        type: array
        items: {type: number}
        description: 'For regions: the same in the sample.'
      place: {type: string, description: 'For regions: `generated_box` in words.'}
      part: {type: string, description: 'For regions: `training_box` in words.'}
      inliers: {type: integer, description: 'For regions: the matched keypoints that agree on one translation, rotation and scale.'}
  MemorizedRate:
    type: object
    additionalProperties: false
    required: [n, rate, low, high, count, sources, unverified, rare_scenes, n_common_scenes]
    properties:
      n: {type: integer, minimum: 1, description: Items that have a score.}
      rate: {type: number, minimum: 0, maximum: 1, description: The fraction of them that count.}
      low: {type: number, minimum: 0, maximum: 1, description: Lower end of its interval.}
      high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
      count: {type: integer, minimum: 0, description: Memorized samples.}
      sources:
        type: array
        items: {$ref: '#/$defs/ExposedSource'}
        description: The training sources that they expose.
      prompts:
        type: array
        items: {type: string}
        description: Ids of their prompts.
      unverified: {$ref: '#/$defs/SomeSamples', description: The memorized samples that are no verified copies.}
      contested: {$ref: '#/$defs/SomeSamples', description: 'Other samples whose pixels agree with a training item, and that fail
          only because a rival is nearly as close.'}
      rare_scenes: {$ref: '#/$defs/SomeSamples', description: 'Other samples that show a scene which few training files have,
          where the source of those is not known.'}
      sources_could_decide: {type: boolean, description: Whether stated sources could make those samples count.}
      n_common_scenes: {type: integer, minimum: 0, description: Other samples that show a scene of many training files.}
      n_regularization: {type: integer, minimum: 0, description: Flagged samples whose match is a regularization image.}
      test: {$ref: '#/$defs/StatedRankTest', description: 'The rank test. Without real items, and for a model that is given frames,
          only copies are memorized.'}
  ExposedSource:
    type: object
    additionalProperties: false
    required: [name, samples, training]
    properties:
      name: {type: string, description: Its name.}
      samples: {type: integer, description: Number of these samples.}
      training:
        type: array
        items: {type: string}
        description: Ids of the training items that they show.
  SomeSamples:
    type: object
    additionalProperties: false
    required: [n, worst]
    properties:
      n: {type: integer, minimum: 0, description: Their number.}
      worst:
        type: array
        items: {$ref: '#/$defs/StoredMatch'}
        maxItems: 10
        description: Their strongest matches.
  StatedRankTest:
    type: object
    additionalProperties: false
    required: [threshold, highest_threshold, n_real, held_out, false_positive_rate, p]
    properties:
      threshold: {type: number, description: Lowest score from which a sample or a real item is memorized.}
      highest_threshold: {type: number, description: That score for the one with the closest rivals.}
      margin: {type: number, description: By so much a score must exceed the mean of the next three sources.}
      n_real: {type: integer, minimum: 1, description: Real sources that set the thresholds.}
      held_out: {type: boolean, description: Whether they are held out.}
      n_verified: {type: integer, minimum: 0, description: Real items that verify as copies and are no duplicates.}
      n_takes: {type: integer, minimum: 0, description: Real items that are probably takes of a training source.}
      target_rate: {type: number, minimum: 0, maximum: 1, description: The configured false-positive rate.}
      n_real_needed: {type: integer, minimum: 0, description: Real sources that this rate needs.}
      false_positive_rate: {type: number, minimum: 0, maximum: 1, description: Highest expected rate of a model without memorization.}
      expected_by_chance: {type: number, description: The false-positive rate times the samples that are no copies.}
      p: {type: number, minimum: 0, maximum: 1, description: Probability of so many memorized samples from such a model.}
  VerifiedCopies:
    type: object
    additionalProperties: false
    required: [n, of, high, training, stills, n_worth_a_look, held_out]
    properties:
      n: {type: integer, minimum: 0, description: Samples that are verified copies.}
      of: {type: integer, minimum: 0, description: All usable samples.}
      high: {type: number, minimum: 0, maximum: 1, description: Upper end of the one-sided exact interval of their rate.}
      training:
        type: array
        items:
          type: array
          items: {type: string}
          minItems: 1
        description: The copied training items, each as the ids of its duplicates.
      stills: {type: boolean, description: Whether the corpus has images only.}
      n_worth_a_look: {type: integer, minimum: 0, description: Samples below the threshold that score as some real copies do.}
      held_out: {$ref: '#/$defs/RealCopies', description: Held-out items that also pass verification.}
      baseline: {$ref: '#/$defs/RealCopies', description: 'The same for the real items of the baseline, without leaks. They are
          held-out items, or else training items.'}
      p: {type: number, description: 'Where real items verify: the one-sided exact test of both counts.'}
      mismatch: {$ref: '#/$defs/Mismatch', description: 'Where real items verify: how loose the closest copy is on each side.'}
      untested: {$ref: '#/$defs/Untested', description: Samples with a pair whose frames could not be read again.}
      n_set_aside: {type: integer, minimum: 1, description: Verified copies among the files that were left out of the samples
          by their names. `n` does not count them.}
  RealCopies:
    type: object
    additionalProperties: false
    required: [n, of]
    properties:
      n: {type: integer, minimum: 0, description: The part.}
      of: {type: integer, minimum: 0, description: The whole.}
      pairs:
        type: array
        items: {$ref: '#/$defs/RealPair'}
        description: The ten closest.
  RealPair:
    type: object
    additionalProperties: false
    required: [training]
    properties:
      held_out: {type: string, description: 'Clip id of the real item, in `held_out`.'}
      held_out_file: {type: string, description: Its file.}
      real: {type: string, description: 'Clip id of the real item, in `baseline`.'}
      real_file: {type: string, description: Its file.}
      training: {type: string, description: Clip id of the training item.}
      training_file: {type: string, description: Its file.}
      score: {type: number, description: 'Their score, in `held_out`.'}
  Mismatch:
    type: object
    additionalProperties: false
    required: [samples, real]
    properties:
      samples:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: That of the closest copy among the samples.
      real:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: That of the closest copy among the real items.
      p: {type: number, description: Probability that some sample comes this close by chance. It is 1 if a real item does.}
  Untested:
    type: object
    additionalProperties: false
    required: [n, reason]
    properties:
      n: {type: integer, minimum: 1, description: Their number.}
      reason: {type: string, description: The reason of one of them.}
  Findings:
    type: object
    additionalProperties: false
    required: [copies, same_scene, scenes_memorized, check]
    properties:
      copies:
        anyOf:
        - {$ref: '#/$defs/ComparedRate'}
        - {type: 'null'}
        description: Rate of the samples that are copies.
      same_scene:
        anyOf:
        - {$ref: '#/$defs/ComparedRate'}
        - {type: 'null'}
        description: Rate of those that show the same scene, and are no copies.
      scenes_memorized: {type: boolean, description: 'Whether the answer is memorized, and real items share the scene of a training
          item less often.'}
      check:
        type: object
        propertyNames:
          enum: [neighbours, moments]
        additionalProperties: {$ref: '#/$defs/SomeOf'}
        description: Real pairs that verify as copies, out of those that share a scene. `neighbours` are real items with their
          best match, and `moments` are two moments of one training video.
  ComparedRate:
    type: object
    additionalProperties: false
    required: [n, rate, low, high, baseline]
    properties:
      n: {type: integer, minimum: 1, description: Items that have a score.}
      rate: {type: number, minimum: 0, maximum: 1, description: The fraction of them that count.}
      low: {type: number, minimum: 0, maximum: 1, description: Lower end of its interval.}
      high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
      baseline:
        anyOf:
        - {$ref: '#/$defs/Rate'}
        - {type: 'null'}
        description: The rate of real items; null without any.
  SomeOf:
    type: object
    additionalProperties: false
    required: [n, of]
    properties:
      n: {type: integer, minimum: 0, description: The part.}
      of: {type: integer, minimum: 0, description: The whole.}
  Templates:
    type: object
    additionalProperties: false
    required: [n, replayed]
    properties:
      n: {type: integer, minimum: 0, description: Samples that show one.}
      replayed:
        type: array
        items: {type: string}
        description: Ids of the prompts with a sample that is flagged without templates.
      shared: {type: integer, minimum: 3, description: The most frequent template is in at least so many training items.}
      training: {type: string, description: Clip id of one of them.}
      training_file: {type: string, description: Its file.}
  ScoreBaseline:
    type: object
    additionalProperties: false
    required: [share, low, high, n, n_scored]
    properties:
      share:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: 'The rate by score: the prompts that reach the threshold, copies or not. It is null if nothing has a score.'
      low:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Lower end of its interval.
      high:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Upper end of its interval.
      n: {type: integer, minimum: 1, description: Number of the real items.}
      n_scored: {type: integer, minimum: 0, description: Real items that have a score. The others are not flagged.}
      source:
        enum: [training]
        description: Present if training items stand in, each searched among the other sources. That happens if nothing is held
          out, or if every held-out item is a leak.
  Difference:
    type: object
    additionalProperties: false
    required: [value, low, high]
    properties:
      value: {type: number, minimum: -1, maximum: 1, description: The difference.}
      low: {type: number, minimum: -1.5, maximum: 1, description: 'Lower end of its interval. Where any sample of a prompt counts,
          it is relative to as many independent real items.'}
      high: {type: number, minimum: -1, maximum: 1.5, description: Upper end of its interval.}
  CalibratedAnswer:
    type: object
    additionalProperties: false
    required: [share, low, high, threshold, rate, n, answer, reason, held_out]
    properties:
      share:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: 'The rate by score: the prompts that reach the threshold, copies or not. It is null if nothing has a score.'
      low:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Lower end of its interval.
      high:
        anyOf:
        - {type: number, minimum: 0, maximum: 1}
        - {type: 'null'}
        description: Upper end of its interval.
      threshold: {type: number, description: That threshold.}
      rate: {type: number, minimum: 0, maximum: 1, description: The false-positive rate that it was chosen for.}
      n: {type: integer, minimum: 1, description: Training items that chose it. Each was searched against all other scenes.}
      answer:
        enum: [replays, no evidence, inconclusive, not defined]
        description: The answer.
      reason: {type: string, minLength: 1, description: Why the answer is this one.}
      held_out:
        anyOf:
        - {$ref: '#/$defs/ScoreBaseline'}
        - {type: 'null'}
        description: The baseline at that threshold.
  Dismissed:
    type: object
    additionalProperties: false
    required: [n, share]
    properties:
      n: {type: integer, minimum: 1, description: Prompts whose matches were dismissed.}
      share: {type: number, minimum: 0, maximum: 1, description: The rate by score without them.}
  StoredNote:
    type: object
    additionalProperties: false
    required: [kind, priority, numbers, text]
    properties:
      kind: {type: string, description: 'What it is about, such as `coverage`.'}
      priority:
        enum: [1, 2, 3]
        description: 1 says that something was left out or is wrong, 2 helps to read the answer, and 3 is a detail of the method.
      numbers:
        type: object
        additionalProperties: {}
        description: The numbers of its text, by name.
      text: {type: string, description: The note in words.}
  PromptChoice:
    type: object
    additionalProperties: false
    required: [rank]
    properties:
      rank: {type: string, description: 'The model''s `prompts.rank`, or `file`.'}
  TrainingItems:
    type: object
    additionalProperties: false
    required: [n_clips, n_compared, absent]
    properties:
      n_clips: {type: integer, minimum: 0, description: Items that are listed.}
      n_compared: {type: integer, minimum: 0, description: Items that could be compared.}
      absent:
        type: object
        additionalProperties: {type: integer, minimum: 1}
        description: The others, by status.
  TrainingSources:
    type: object
    additionalProperties: false
    required: [n, n_files, found_by, n_held_out_takes, can_be_scenes]
    properties:
      n: {type: integer, minimum: 1, description: Number of sources.}
      n_files: {type: integer, minimum: 1, description: Number of training files.}
      n_versions: {type: integer, minimum: 0, description: 'Files that repeat another one, as far as versions were sought.'}
      found_by: {type: string, description: How the sources were found. It is empty if each file counts as one because none is
          known.}
      n_held_out_takes: {type: integer, minimum: 0, description: Held-out items whose source is in the training data.}
      can_be_scenes: {type: boolean, description: Whether no scene holds more than a tenth of the files.}
      n_regularization: {type: integer, minimum: 0, description: 'Regularization images, which the other numbers omit.'}
  Unusable:
    type: object
    additionalProperties: false
    required: [n, of, status, cause, n_cause]
    properties:
      n: {type: integer, minimum: 1, description: Their number.}
      of: {type: integer, minimum: 1, description: Number of all items on this side.}
      status: {type: string, description: Status of the most common cause.}
      cause: {type: string, description: The most common cause.}
      n_cause: {type: integer, minimum: 1, description: Number of items with that cause.}
      file: {type: string, description: One file with that cause.}
  Coverage:
    type: object
    additionalProperties: false
    required: [mode, training, generated]
    properties:
      mode:
        enum: [whole, windows]
        description: Whether whole videos were read, or windows of them.
      why: {type: string, description: Why windows were read although the configuration asks for whole videos.}
      training: {$ref: '#/$defs/SideCoverage', description: That of the training data.}
      generated: {$ref: '#/$defs/SideCoverage', description: That of the samples.}
      part: {$ref: '#/$defs/SearchedPart', description: 'Present if `fraction` or `repeated_captions` left training items out.
          All answers, rates and other counts are then about this part alone.'}
      loader: {type: string, description: Present if the training data came from a loader in Python that may give a training more
          than was read. It says why.}
      baseline_s: {type: number, description: Mean length of the negatives of whole videos.}
      sha256: {type: string, description: Hash of the fingerprints of the corpus's files.}
      recall: {$ref: '#/$defs/KeyframeRecall', description: What the search by keyframes loses against a dense scan.}
      first_pass: {$ref: '#/$defs/FirstPass', description: Present after a first pass.}
  SideCoverage:
    type: object
    additionalProperties: false
    required: [compared_s, present_s, lost_s]
    properties:
      estimated:
        enum: [true]
        description: Present if the durations are estimated from a subset of the files.
      n_partial: {type: integer, description: 'Videos that break off, are damaged, or are longer than `longest_video_s`.'}
      partial:
        type: array
        items: {$ref: '#/$defs/PartialVideo'}
        description: The twenty of them with the most seconds missing.
      n_without_motion: {type: integer, description: Videos whose file was gone or changed when their flow was due.}
      n_unread: {type: integer, description: Unread files that may hold images or videos. They prevent the answer `no evidence`.}
      n_unread_containers: {type: integer, description: 'Unread files that are event files, documents or databases.'}
      n_unread_arrays: {type: integer, description: 'Unread files that are arrays, further pages, or files whose format is not
          recognized at all.'}
      n_read_in_part: {type: integer, description: Files of which only the first image was compared.}
      unread:
        type: array
        items: {$ref: '#/$defs/UnreadFile'}
        description: The first twenty unread files.
      unsplit_sheets: {$ref: '#/$defs/SomeFiles', description: 'Samples that seem to be sheets of several samples, and were compared
          as one.'}
      lost_captions: {$ref: '#/$defs/LostCaptions', description: Items whose caption or prompt could not be read.}
      excluded:
        type: array
        items: {type: string}
        description: The first twenty patterns of the key `exclude`.
      held_out_arrays:
        type: array
        items: {type: string}
        description: The first twenty arrays whose names say test data.
      left_out_arrays:
        type: array
        items: {type: string}
        description: The first twenty arrays whose names say another side.
      left_out:
        type: array
        items: {$ref: '#/$defs/LeftOut'}
        description: Other images and videos that were left out by their names, by reason.
      compared_s: {type: number, minimum: 0, description: Seconds that were compared.}
      present_s:
        anyOf:
        - {type: number, minimum: 0}
        - {type: 'null'}
        description: Seconds that the files have; null if the duration of no file can be read any more.
      lost_s: {type: number, minimum: 0, description: Seconds of whole videos that were lost to damage.}
  PartialVideo:
    type: object
    additionalProperties: false
    required: [file, compared_s, present_s, reason]
    properties:
      file: {type: string, description: Its file.}
      compared_s: {type: number, description: Seconds that were compared.}
      present_s: {type: number, description: Seconds that it has.}
      reason: {type: string, description: Why the rest was not compared.}
  UnreadFile:
    type: object
    additionalProperties: false
    required: [file, reason]
    properties:
      file: {type: string, description: Its name.}
      reason: {type: string, description: Why it was not read.}
      reason_code: {type: string, description: The codes of `reason`.}
  SomeFiles:
    type: object
    additionalProperties: false
    required: [n, file]
    properties:
      n: {type: integer, minimum: 1, description: Their number.}
      file: {type: string, description: The first of them.}
  LostCaptions:
    type: object
    additionalProperties: false
    required: [n, file, reason]
    properties:
      n: {type: integer, minimum: 1, description: Their number.}
      file: {type: string, description: The first of them.}
      reason: {type: string, description: Why that of the first could not be read.}
  LeftOut:
    type: object
    additionalProperties: false
    required: [reason, n, files]
    properties:
      reason: {type: string, description: That reason.}
      reason_code: {type: string, description: Its code.}
      n: {type: integer, description: Their number.}
      files:
        type: array
        items: {type: string}
        description: The first twenty of them.
  SearchedPart:
    type: object
    additionalProperties: false
    required: [n_searched, n_listed, share, sources]
    properties:
      n_searched: {type: integer, minimum: 0, description: Training items of the part that could be compared.}
      n_listed: {type: integer, minimum: 1, description: Training items that the sources list in all.}
      share: {type: number, minimum: 0, maximum: 1, description: '`n_searched` divided by `n_listed`.'}
      estimated: {type: boolean, description: 'Present if a list is gone, so that `n_listed` follows from its fraction.'}
      sources:
        type: array
        items: {$ref: '#/$defs/PartialSource'}
        description: The sources of which a part was read.
  PartialSource:
    type: object
    additionalProperties: false
    required: [name, fraction, seed]
    properties:
      name: {type: string, description: Its name.}
      fraction: {type: number, description: The size of the part.}
      seed: {type: integer, description: The seed that chose it.}
      repeated_captions:
        type: object
        additionalProperties: {}
        description: 'The source''s key of that name. The part is then not random: `fraction` is its measured size, and `seed`
          is 0.'
  KeyframeRecall:
    type: object
    additionalProperties: false
    required: [n, found, mean_loss]
    properties:
      n: {type: integer, description: Copies that should be found.}
      found: {type: integer, description: Copies that were found.}
      mean_loss:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: By how much their scores are lower than in the dense scan.
  FirstPass:
    type: object
    additionalProperties: false
    required: [descriptors, flow]
    properties:
      descriptors: {type: string, description: Its descriptor preset.}
      flow: {type: string, description: Its optical flow.}
      content: {$ref: '#/$defs/SelfTest', description: The counts of `recall`.}
      motion: {$ref: '#/$defs/SelfTest', description: 'The edited copies that were searched by motion, and those whose best match
          is their original.'}
  SelfTest:
    type: object
    additionalProperties: false
    required: [n, found]
    properties:
      n: {type: integer, description: Copies that should be found.}
      found: {type: integer, description: Copies that were found.}
  ReadAs:
    type: object
    additionalProperties: false
    required: [training, generated]
    properties:
      training:
        type: array
        items: {type: string}
        description: Conventions of the training data.
      generated:
        type: array
        items: {type: string}
        description: Conventions of the samples.
  Levels:
    type: object
    additionalProperties: false
    required: [side, n, black, white]
    properties:
      side:
        enum: [training, held_out, generated]
        description: Whose arrays they are.
      n: {type: integer, description: Number of their items.}
      black:
        anyOf:
        - {type: number}
        - type: array
          items: {type: number}
        description: The value that is black, or one for each channel.
      white:
        anyOf:
        - {type: number}
        - type: array
          items: {type: number}
        description: The same for white. It equals `black` for integers that are scaled as image files are.
      doubt: {type: string, description: Why the range may be wrong.}
  Leak:
    type: object
    additionalProperties: false
    required: [held_out, training, score]
    properties:
      held_out: {type: string, description: Its clip id.}
      training: {type: string, description: That of the training item.}
      score: {type: number, description: Their score by content.}
  Review:
    type: object
    additionalProperties: false
    required: [n, of, changed]
    properties:
      n: {type: integer, description: Decisions that are about this model's matches.}
      of: {type: integer, description: All decisions in the file of labels.}
      changed:
        type: array
        items: {$ref: '#/$defs/ChangedPair'}
        description: Decisions that differ from what vidmem found.
  ChangedPair:
    type: object
    additionalProperties: false
    required: [kind, generated_file, training_file, was, now]
    properties:
      kind: {type: string, description: '`content` or `motion`.'}
      generated_file: {type: string, description: 'The file of the sample, or its clip id.'}
      training_file: {type: string, description: 'The file of the training item, or its clip id.'}
      was: {type: string, description: 'What vidmem found: `copy`, `same scene` or `unrelated`.'}
      now: {type: string, description: What the person decided.}
  CheckpointRow:
    type: object
    additionalProperties: false
    required: [run, unit, label, step, epoch, samples, compared, copies, new_copies, memorized, new_memorized, mean_similarity,
      max_similarity, p_value, closer, chosen, weights]
    properties:
      run: {type: string, description: 'Name of its training run. In a verdict, this and `unit` identify one of `training_runs`.'}
      unit:
        enum: [step, epoch]
        description: What that run counts in.
      label: {type: string, description: 'Its name in a sentence, such as `step 500`.'}
      step:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: Its step, as the file names state it. Step 0 comes before the training of this run.
      epoch:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: Its epoch. A checkpoint may have only one of the two.
      samples: {type: integer, minimum: 1, description: Number of its samples.}
      compared: {type: integer, minimum: 0, description: Samples that have a score.}
      copies: {type: integer, minimum: 0, description: Samples that are verified copies.}
      new_copies: {type: integer, minimum: 0, description: 'The copies that count against the training: not those that the base
          model excuses, nor regularization images.'}
      memorized: {type: integer, minimum: 0, description: 'Memorized samples, the copies included.'}
      new_memorized: {type: integer, minimum: 0, description: 'Memorized samples that count against the training, by the same
          rule.'}
      flagged: {type: integer, minimum: 0, description: 'Samples that are flagged by content, the memorized ones included.'}
      copied_motion:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: Samples that are flagged by motion; null if none has a score.
      mean_similarity:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: Mean score with the nearest training item.
      max_similarity:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: The highest such score.
      p_value:
        anyOf:
        - {type: number}
        - {type: 'null'}
        description: The p-value of the test that the samples are closer than real items; null if there are too few.
      closer: {type: boolean, description: Whether this test and all later ones are significant.}
      is_base_model: {type: boolean, description: 'Whether it is step 0, and shows no sign of an earlier training.'}
      ruled_out: {type: boolean, description: Whether it or an earlier checkpoint of its run copies.}
      chosen: {type: boolean, description: Whether it is the last that is not ruled out. That is no recommendation.}
      weights:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: Path of its weights, if they were found near the samples and made them.
  RunVerdict:
    type: object
    additionalProperties: false
    required: [run, trainer, unit, answer, chosen, weights, first_copy, last_without_copy, closer_from, baseline, notes, command]
    properties:
      run: {type: string, description: Its name.}
      trainer: {type: string, description: Whose pattern the names of the files follow.}
      unit:
        enum: [step, epoch]
        description: What it counts in.
      answer: {type: string, minLength: 1, description: 'Which checkpoints are ruled out, and why.'}
      chosen:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: The last checkpoint that is not ruled out.
      weights:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: Path of the weights of that checkpoint.
      ruled_out_from:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: The first checkpoint that is ruled out.
      first_copy:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: The first checkpoint with a new copy.
      last_without_copy:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: The last trained checkpoint before `first_copy`.
      closer_from:
        anyOf:
        - {type: integer}
        - {type: 'null'}
        description: The checkpoint from which on the samples are closer to the training data than real items are.
      excused:
        type: array
        items: {type: string}
        description: Names of the training items that the base model already copies.
      abandoned: {$ref: '#/$defs/Abandoned', description: The samples that a rollback has left behind. No row of `checkpoints`
          counts them.}
      baseline:
        anyOf:
        - {$ref: '#/$defs/SimilarityBaseline'}
        - {type: 'null'}
        description: The similarities of real items; null without any.
      notes:
        type: array
        items: {type: string, minLength: 1}
        description: What limits or explains the answer. The first says what is not measured, and the last introduces `command`.
      command:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: An audit that may rule out the chosen checkpoint.
  Abandoned:
    type: object
    additionalProperties: false
    required: [samples, copies]
    properties:
      samples: {type: integer, minimum: 0, description: Their number.}
      copies: {type: integer, minimum: 0, description: Samples that are verified copies.}
  SimilarityBaseline:
    type: object
    additionalProperties: false
    required: [n, label, mean, low, high]
    properties:
      n: {type: integer, minimum: 1, description: Number of the real items.}
      label: {type: string, description: 'Which items they are, in words.'}
      mean: {type: number, description: Their mean score.}
      low: {type: number, description: Its 5th percentile.}
      high: {type: number, description: Its 95th percentile.}
  PossibleSteps:
    type: object
    additionalProperties: false
    required: [template, file, number, options]
    properties:
      template: {type: string, description: The value of `sample_names` that would read it.}
      file: {type: string, description: The name of one sample.}
      number: {type: integer, description: The number in that name.}
      options: {type: string, description: 'What to add to the command, quoted for a shell.'}
  ModelFiles:
    type: object
    additionalProperties: true
    required: [path, revision, files]
    properties:
      path: {type: string, description: 'Its folder, its name on the hub, or the path of its samples.'}
      revision:
        anyOf:
        - {type: string}
        - {type: 'null'}
        description: Its commit on the hub.
      files:
        type: object
        additionalProperties: {type: string, pattern: '^[0-9a-f]{64}$'}
        description: The hash of each of its files, by path.
      components:
        type: object
        additionalProperties:
          type: object
          additionalProperties: {}
        description: The parts that come from elsewhere, such as an adapter, each with its own `path` and `files`.
