$schema: https://json-schema.org/draft/2020-12/schema
title: verdict of a vidmem audit
type: object
additionalProperties: false
required: [format, run, summary, answer, models, not_done, provenance]
properties:
  format: {const: 2, description: Number of this layout; docs/reference/formats.md.}
  run: {type: string}
  outcome:
    description: The answers in the words of the terminal. Verdicts up to 0.6.0 lack it.
    type: object
    required: [answer, models]
    properties:
      answer: {enum: [memorized, inconclusive, no evidence], description: The first of these that holds for any model.}
      models:
        description: For each model its answer, that on each kind, and its samples as n_compared, n_memorized and n_copies.
        type: object
        additionalProperties: {type: object, required: [answer, content, n_compared, n_memorized, n_copies]}
  summary:
    description: >-
      The answer as printed at the end of a run. Only a line with a path or a command has over 80 characters. Labels are untrusted.
    type: array
    items: {type: string}
  compared:
    description: Which of two models memorizes more, in sentences. Only models with the same prompts and corpus are compared.
    type: array
    items: {type: string, minLength: 1}
  answer:
    description: The rule by which the answers were reached; see the section `answer` of the configuration.
    type: object
    additionalProperties: false
    required: [margin, missing]
    properties:
      margin: {type: number}
      missing: {type: number}
      enforce_margin: {type: boolean}
  models:
    type: object
    additionalProperties:
      type: object
      additionalProperties: false
      required: [label, corpus, prompted, prompts, replayed, n_prompts, n_ok, n_failed, training, content, motion,
                 generated_sha256, model]
      properties:
        prompts: {type: array, items: {type: string}, description: "Ids of all prompts, sorted."}
        prompt_choice:
          description: Present if the prompts are captions of the corpus, or a part of a file. Verdicts up to 0.6.0 lack it.
          type: object
          additionalProperties: false
          required: [rank]
          properties: {rank: {type: string, description: "The model's prompts.rank, or file."}}
        replayed:
          description: Ids of the prompts that the rate by score counts, by kind of memorization.
          type: object
          additionalProperties: false
          required: [content, motion]
          properties:
            content: {type: array, items: {type: string}}
            motion: {type: array, items: {type: string}}
            regions: {type: array, items: {type: string}}
        n_prompts: {type: integer, minimum: 0, description: "Number of prompts in the audit, the denominator of the rates."}
        n_ok: {type: integer, minimum: 0}
        n_failed: {type: integer, minimum: 0, description: Number of failed and skipped prompts. They count as not memorized.}
        notes:
          description: What limits or explains the answers, a sentence each, the most important first.
          type: array
          items: {type: string, minLength: 1}
        note_data:
          description: >-
            The same notes as data. Priority 1 says that something was left out or is wrong, 2 helps to read the answer,
            and 3 is a detail of the method.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind, priority, numbers, text]
            properties: {kind: {type: string}, priority: {enum: [1, 2, 3]}, numbers: {type: object}, text: {type: string}}
        doubt: {type: string, description: Warning that the samples are all alike and may be degenerate. A low rate is then uninformative.}
        without_input:
          description: Compared samples without an input, out of all. Present if others have one, because no sample is ranked then.
          type: object
          additionalProperties: false
          required: [n, of]
          properties: {n: {type: integer, minimum: 1}, of: {type: integer, minimum: 2}}
        first_frame_matches:
          description: >-
            Flagged samples without an input that match a training video best at its first frame, out of all flagged samples
            without an input. Present if they are at least a third. The model may have been given these frames.
          type: object
          additionalProperties: false
          required: [n, of]
          properties: {n: {type: integer, minimum: 1}, of: {type: integer, minimum: 1}}
        shared:
          description: >-
            Samples that match several training items by content, out of those that match any. Present if they are the
            majority. They may share a logo or a layout rather than a scene.
          type: object
          additionalProperties: false
          required: [n, of]
          properties: {n: {type: integer, minimum: 1}, of: {type: integer, minimum: 1}}
        leaks:
          description: Held-out clips that duplicate a training clip, or are of its video. They are left out of held_out, below.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [held_out, training, score]
            properties: {held_out: {type: string}, training: {type: string}, score: {type: number}}
        replayed_scores:
          description: The best score of each prompt in `replayed`, by kind. With it the gate counts at another threshold.
          type: object
          additionalProperties: {type: object, additionalProperties: {type: [number, "null"]}}
        training_sources:
          description: The n_files training files are of n sources; see docs/reference/methods/sources.md.
          type: object
          additionalProperties: false
          required: [n, n_files, found_by, n_held_out_takes, can_be_scenes]
          properties:
            n: {type: integer, minimum: 1}
            n_files: {type: integer, minimum: 1}
            found_by: {type: string, description: How they were found. It is empty if each file counts as one because none is known.}
            n_versions: {type: integer, minimum: 0, description: "Files that repeat another one, as far as versions were sought."}
            n_held_out_takes: {type: integer, minimum: 0, description: Held-out items whose source is in the training data.}
            can_be_scenes: {type: boolean, description: Whether no scene holds more than a tenth of the files.}
            n_regularization: {type: integer, minimum: 0, description: "Regularization images, which the other numbers omit."}
        checkpoints:
          description: A row for each step of each training run, in order. Present if the names of the samples state steps.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [run, unit, label, step, epoch, samples, compared, copies, new_copies, memorized, new_memorized,
                       mean_similarity, max_similarity, p_value, closer, chosen, weights]
            properties:
              run: {type: string, description: "Name of the run, untrusted. With `unit` it identifies one of training_runs."}
              unit: {enum: [step, epoch]}
              label: {type: string, description: Such as 'step 500'.}
              step: {type: [integer, "null"], description: Step 0 comes before the training of this run.}
              epoch: {type: [integer, "null"]}
              samples: {type: integer, minimum: 1}
              compared: {type: integer, minimum: 0}
              copies: {type: integer, minimum: 0, description: Samples that are verified copies.}
              new_copies: {type: integer, minimum: 0, description: Those of items that the base model does not copy.}
              memorized: {type: integer, minimum: 0, description: "Memorized samples, the copies included."}
              new_memorized: {type: integer, minimum: 0}
              mean_similarity: {type: [number, "null"], description: Mean score with the nearest training item.}
              max_similarity: {type: [number, "null"]}
              p_value: {type: [number, "null"], description: Test that they are closer than real items; null if too few.}
              closer: {type: boolean, description: Whether this test and all later ones are significant.}
              flagged: {type: integer, minimum: 0, description: "Samples flagged by content, the memorized ones included."}
              copied_motion: {type: [integer, "null"], description: Samples flagged by motion; null if none has a score.}
              is_base_model: {type: boolean, description: Whether it is step 0 and shows no sign of an earlier training.}
              ruled_out: {type: boolean, description: Whether it or an earlier checkpoint of its run copies.}
              chosen: {type: boolean, description: Whether it is the last that is not ruled out. That is no recommendation.}
              weights: {type: [string, "null"], description: "Path of its weights, untrusted."}
        training_runs:
          description: The answer on each training run; see docs/reference/methods/checkpoints.md. Numbers count in `unit`.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [run, trainer, unit, chosen, first_copy, last_without_copy, closer_from, weights, baseline, answer, notes,
                       command]
            properties:
              run: {type: string}
              trainer: {type: string, description: Whose pattern the names of the files follow.}
              unit: {enum: [step, epoch]}
              chosen: {type: [integer, "null"], description: The last checkpoint that is not ruled out.}
              ruled_out_from: {type: [integer, "null"]}
              excused:
                description: Names of the training items that the base model already copies, untrusted.
                type: array
                items: {type: string}
              abandoned:
                description: The samples that a rollback has left behind. No row of `checkpoints` counts them.
                type: object
                additionalProperties: false
                required: [samples, copies]
                properties: {samples: {type: integer, minimum: 0}, copies: {type: integer, minimum: 0}}
              first_copy: {type: [integer, "null"]}
              last_without_copy: {type: [integer, "null"], description: The last trained checkpoint before first_copy.}
              closer_from: {type: [integer, "null"]}
              weights: {type: [string, "null"], description: Path of the weights of the chosen checkpoint.}
              baseline:
                description: The similarities of n real items, with their 5th and 95th percentile.
                type: [object, "null"]
                additionalProperties: false
                required: [n, label, mean, low, high]
                properties:
                  n: {type: integer, minimum: 1}
                  label: {type: string}
                  mean: {type: number}
                  low: {type: number}
                  high: {type: number}
              answer: {type: string, minLength: 1}
              notes: {type: array, items: {type: string, minLength: 1}, description: The last one introduces the command.}
              command: {type: [string, "null"], description: An audit that may rule out the chosen one. It follows the notes.}
        possible_steps:
          description: Present if a number in the names of the samples may be a step, but was not read. Texts are untrusted.
          type: object
          additionalProperties: false
          required: [template, file, number, options]
          properties:
            template: {type: string, description: The value of sample_names that would read it.}
            file: {type: string, description: An example.}
            number: {type: integer, description: The number in that example.}
            options: {type: string, description: "What to add to the command, quoted for a shell."}
        label: {type: string, description: Display name of the model.}
        corpus: {type: string, description: Name of the corpus that it is compared with.}
        prompted: {type: boolean, description: "Whether the model takes a prompt. If not, every sample counts as a prompt."}
        training:
          description: Number of training items, and how many could be compared.
          type: object
          additionalProperties: false
          required: [n_clips, n_compared, absent]
          properties:
            n_clips: {type: integer, minimum: 0}
            n_compared: {type: integer, minimum: 0}
            absent:
              description: Items that could not be compared, by status.
              type: object
              additionalProperties: {type: integer, minimum: 1}
        unusable:
          description: Items that could not be compared, for each side that has any.
          type: object
          propertyNames: {enum: [training, held_out, generated]}
          additionalProperties:
            type: object
            additionalProperties: false
            required: [n, of, status, cause, n_cause]
            properties:
              n: {type: integer, minimum: 1, description: Number of such items.}
              of: {type: integer, minimum: 1, description: Number of all items on this side.}
              status: {type: string, description: Status of the most common cause.}
              cause: {type: string, description: The most common cause. It is untrusted.}
              n_cause: {type: integer, minimum: 1, description: Number of items with that cause.}
              file: {type: string, description: One file with that cause. It is untrusted.}
        coverage:
          description: Seconds compared, out of the seconds present. Unusable items are not counted.
          type: object
          additionalProperties: false
          required: [mode, training, generated]
          properties:
            mode: {enum: [whole, windows]}
            why: {type: string, description: Why windows were read although the configuration asks for whole videos.}
            training: {$ref: "#/$defs/covered"}
            generated: {$ref: "#/$defs/covered"}
            part:
              description: >-
                Present if the key fraction or repeated_captions left training items out.
                All answers, rates and other counts are then about this part alone.
              type: object
              additionalProperties: false
              required: [n_searched, n_listed, share, sources]
              properties:
                n_searched: {type: integer, minimum: 0, description: Training items of the part that could be compared.}
                n_listed: {type: integer, minimum: 1, description: Training items that the sources list in all.}
                share: {type: number, minimum: 0, maximum: 1, description: n_searched divided by n_listed.}
                estimated: {type: boolean, description: "Present if a list is gone, so that n_listed follows from its fraction."}
                sources:
                  description: The sources of which a part was read.
                  type: array
                  items:
                    type: object
                    additionalProperties: false
                    required: [name, fraction, seed]
                    properties:
                      name: {type: string}
                      fraction: {type: number}
                      seed: {type: integer}
                      repeated_captions:
                        description: >-
                          The source's key of that name. The part is then not random: fraction is its measured size, and seed is 0.
                        type: object
            baseline_s: {type: number, description: Mean length of the negatives of whole videos.}
            sha256: {type: string, description: Hash of the fingerprints of the corpus's files.}
            recall:
              description: >-
                n controls reach the threshold in a dense scan of their source. found of them were retrieved by the search,
                with scores lower by mean_loss.
              type: object
              additionalProperties: false
              required: [n, found, mean_loss]
              properties: {n: {type: integer}, found: {type: integer}, mean_loss: {type: [number, "null"]}}
            first_pass:
              description: >-
                Only after a first pass: its descriptors and flow. `content` has the counts of `recall`. By motion, n edited
                copies were searched, and for `found` of them the best match is their original.
              type: object
              additionalProperties: false
              required: [descriptors, flow]
              properties:
                descriptors: {type: string}
                flow: {type: string}
                content: {type: object, properties: {n: {type: integer}, found: {type: integer}}}
                motion: {type: object, properties: {n: {type: integer}, found: {type: integer}}}
        wrong_samples: {type: string, description: Why the stored samples of an earlier version must be generated again.}
        names: {type: object, additionalProperties: {type: string}, description: The file or prompt behind each flagged id.}
        reviewed:
          description: n of the decisions in the labels file are about this model's matches. `changed` differ from the finding.
          type: object
          additionalProperties: false
          required: [n, of, changed]
          properties:
            n: {type: integer}
            of: {type: integer}
            changed: {type: array, items: {type: object, required: [kind, generated_file, training_file, was, now]}}
        levels:
          description: Values that were read as black and white, for the n items of a side that come from arrays.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [side, n, black, white]
            properties:
              side: {enum: [training, held_out, generated]}
              n: {type: integer}
              black: {type: [number, array], description: "One value, or one for each channel."}
              white: {type: [number, array], description: Equal to black for integers that are scaled as image files are.}
              doubt: {type: string}
        read_as:
          description: Conventions by which the files of each side were read, such as frames, grids or transparency.
          type: object
          additionalProperties: false
          required: [training, generated]
          properties: {training: {type: array, items: {type: string}}, generated: {type: array, items: {type: string}}}
        content: {$ref: "#/$defs/kind"}
        motion: {$ref: "#/$defs/kind"}
        regions:
          description: Memorization of regions. Present if the configuration enables regions.
          $ref: "#/$defs/kind"
        generated_sha256: {type: string, pattern: "^[0-9a-f]{64}$", description: "Hash of the samples. It depends on the processor."}
        samples_sha256:
          type: string
          description: Hash of the samples' files if they were read whole, and else of their frames. Verdicts up to 0.5.0 lack it.
        model:
          type: object
          required: [path, revision, files]
          properties:
            path: {type: string}
            revision: {type: [string, "null"]}
            files: {type: object, additionalProperties: {type: string, pattern: "^[0-9a-f]{64}$"}}
  not_done:
    description: Results that are not defined for a model, with the reason. No rate replaces them.
    type: array
    items:
      type: object
      additionalProperties: false
      required: [model, what, status, reason]
      properties:
        model: {type: string}
        what: {enum: [content detection, motion detection, guard, inversion, mitigation]}
        status: {const: not_defined}
        reason: {type: string, minLength: 1}
  provenance:
    type: object
    additionalProperties: false
    required: [vidmem, commit, seed, config_sha256, corpus_sha256, computed_by]
    properties:
      vidmem: {type: string}
      seed: {type: integer}
      config_sha256: {type: string}
      corpus_sha256: {type: string, description: "Hash of the training items. It depends on the processor, so compare `corpus`."}
      corpus:
        description: What the gate recognizes the training and held-out data by. Verdicts up to 0.5.0 lack it.
        type: object
        additionalProperties: false
        required: [items_sha256, files_sha256, has_all_files, pixels_sha256]
        properties:
          items_sha256: {type: string, description: "Hash of the ids, captions, splits, stated copies, frame counts and statuses."}
          files_sha256:
            type: [string, "null"]
            description: Hash of the files of up to 1,000 items of each corpus, and of how they are read; null if one is gone.
          has_all_files: {type: boolean, description: Whether that hash covers every item that was compared.}
          pixels_sha256: {type: string, description: Hash of the decoded first windows. Another machine may give another.}
      commit: {type: [string, "null"], description: "Commit of the code. It ends in -dirty if the checkout was edited."}
      computed_by:
        type: array
        items: {type: string}
        description: Descriptor preset and flow estimator of the scores, each with the start of its weights' SHA-256.
      weights: {type: string, description: Where the weights of SSCD come from. Verdicts up to 0.3.0 lack it.}
$defs:
  covered:
    type: object
    additionalProperties: false
    required: [compared_s, present_s, lost_s]
    properties:
      compared_s: {type: number, minimum: 0}
      present_s: {type: [number, "null"], minimum: 0, description: null if the duration of no file can be read any more.}
      lost_s: {type: number, minimum: 0, description: Seconds of whole videos lost to damage.}
      estimated: {const: true, description: The durations are estimated from a subset of the files.}
      n_without_motion: {type: integer, description: Videos whose file was gone or changed when their flow was due.}
      n_unread: {type: integer, description: Unread files that may hold images or videos. They prevent the answer no evidence.}
      n_unread_containers: {type: integer, description: "Those that are event files, documents or databases."}
      n_unread_arrays: {type: integer, description: "Those that are arrays, further pages, or files of an unknown format."}
      n_read_in_part: {type: integer, description: "Those of which only the first image was compared."}
      unsplit_sheets:
        description: Samples that seem to be sheets of several samples and were compared as one, and the first of them.
        type: object
        additionalProperties: false
        required: [n, file]
        properties: {n: {type: integer, minimum: 1}, file: {type: string}}
      unread:
        description: The first twenty of them. Files are untrusted.
        type: array
        items:
          type: object
          additionalProperties: false
          required: [file, reason]
          properties: {file: {type: string}, reason: {type: string}, reason_code: {type: string}}
      lost_captions:
        description: Items whose caption or prompt could not be read, and the first of them. The texts are untrusted.
        type: object
        required: [n, file, reason]
        properties: {n: {type: integer, minimum: 1}, file: {type: string}, reason: {type: string}}
      excluded: {type: array, items: {type: string}, description: The first twenty patterns of the key exclude.}
      held_out_arrays: {type: array, items: {type: string}, description: The first twenty arrays whose names say test data.}
      left_out_arrays: {type: array, items: {type: string}, description: The first twenty whose names say another side.}
      left_out:
        description: Other images and videos that were left out by their names, by reason. Files are untrusted.
        type: array
        items:
          type: object
          properties:
            reason: {type: string}
            reason_code: {type: string}
            "n": {type: integer}
            files: {type: array, items: {type: string}, description: At most twenty.}
      n_partial: {type: integer, description: "Videos that break off, are damaged, or are longer than longest_video_s."}
      partial:
        description: The twenty with the most seconds missing. Files are untrusted.
        type: array
        items:
          type: object
          additionalProperties: false
          required: [file, compared_s, present_s, reason]
          properties: {file: {type: string}, compared_s: {type: number}, present_s: {type: number}, reason: {type: string}}
  share: {type: [number, "null"], minimum: 0, maximum: 1}
  rate:
    type: [object, "null"]
    required: [n, rate, low, high]
    properties:
      n: {type: integer, minimum: 1, description: Items that have a score.}
      rate: {$ref: "#/$defs/share"}
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
  some_samples:
    type: object
    additionalProperties: false
    required: [n, worst]
    properties: {n: {type: integer, minimum: 0}, worst: {$ref: "#/$defs/kind/properties/worst"}}
  floor:
    description: >-
      The held-out baseline: the rate at which the threshold flags real items that no model was trained on. A model must
      exceed it. Without held-out items, training items stand in; see `source`. null if there are no such items either.
    type: [object, "null"]
    additionalProperties: false
    required: [n, n_scored, share, low, high]
    properties:
      n: {type: integer, minimum: 1}
      n_scored: {type: integer, minimum: 0, description: Number of them that have a score. The others are not flagged.}
      share: {$ref: "#/$defs/share"}
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
      source:
        const: training
        description: >-
          The baseline uses training items, each searched among the other sources, because nothing is held out or every
          held-out item is a leak.
  kind:
    type: object
    additionalProperties: false
    required: [definition, answer, reason, difference, tries, n_scored, share, low, high, held_out, worst]
    properties:
      definition: {type: object, description: "Metric, threshold and the other settings that define memorization."}
      answer: {enum: [replays, no evidence, inconclusive, not defined]}
      rule: {type: string, description: "The rule that gave the answer; see docs/reference/methods/answer.md."}
      reason: {type: string, minLength: 1, description: "Why the answer is this one, and which seconds were not compared."}
      text: {type: string, description: "Why the answer is this one, as the terminal, the page and the statement say it."}
      remedy: {type: string, description: What would settle an inconclusive answer.}
      bound:
        $ref: "#/$defs/share"
        description: The highest memorization rate that could have gone unnoticed, at the measured `recall`. 1 rules out no rate.
      recall:
        description: >-
          The search finds `found` of n edited copies of training videos at this threshold, or by content passes them on to
          verification. n is 0 if recall was not measured.
        type: object
        additionalProperties: false
        required: [found, n]
        properties: {found: {type: integer, minimum: 0}, n: {type: integer, minimum: 0}, text: {type: string}}
      rests_on:
        description: The rate that the answer rests on, which is `count` of `n`, beside its baseline.
        $ref: "#/$defs/rate"
        properties:
          counts: {enum: [memorized samples, copies, flagged samples, flagged prompts, scenes]}
          count: {type: integer, minimum: 0}
          baseline: {$ref: "#/$defs/rate"}
      difference:
        description: >-
          Excess of the rate over the held-out baseline, with its interval. Where any sample of a prompt counts, the lower
          bound is relative to as many independent held-out items. null without a baseline.
        type: [object, "null"]
        additionalProperties: false
        required: [value, low, high]
        properties:
          value: {type: number, minimum: -1, maximum: 1}
          low: {type: number, minimum: -1.5, maximum: 1}
          high: {type: number, minimum: -1, maximum: 1.5}
      tries: {type: integer, minimum: 1, description: "Samples per prompt, of which any counts; 1 if all must be memorized."}
      n_scored:
        {type: integer, minimum: 0, description: Number of prompts that have a score. The others count as not memorized.}
      share:
        $ref: "#/$defs/share"
        description: >-
          The rate by score, as in our Table 2: the prompts that reach the threshold, copies or not. The gate compares it.
          The answer rests on `rests_on`.
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
      held_out:
        $ref: "#/$defs/floor"
      memorized:
        description: >-
          `count` of `n` samples are verified copies, or single out one training source by a wider margin than real items
          do. Only content has this key.
        $ref: "#/$defs/rate"
        required: [count, sources, unverified, rare_scenes, n_common_scenes]
        properties:
          count: {type: integer, minimum: 0}
          sources:
            description: The exposed training sources, each with its untrusted name, its number of samples, and the shown items.
            type: array
            items: {type: object, required: [name, samples, training]}
          unverified: {$ref: "#/$defs/some_samples", description: The memorized samples that are no verified copies.}
          contested:
            $ref: "#/$defs/some_samples"
            description: Other samples whose pixels agree with a training item, and that fail only because a rival is nearly as close.
          rare_scenes:
            $ref: "#/$defs/some_samples"
            description: Other samples that show a scene which few training files have, where the source of those is not known.
          sources_could_decide: {type: boolean, description: Whether stated sources could make those samples count.}
          n_common_scenes: {type: integer, minimum: 0, description: Other samples that show a scene of many training files.}
          n_regularization: {type: integer, minimum: 0, description: Flagged samples whose match is a regularization image.}
          prompts: {type: array, items: {type: string}, description: Ids of the prompts with memorized samples.}
          test:
            description: The rank test. Without real items, and for a model that is given frames, only copies are memorized.
            type: object
            additionalProperties: false
            required: [threshold, highest_threshold, n_real, held_out, false_positive_rate, p]
            properties:
              threshold: {type: number, description: Lowest score from which a sample or a real item is memorized.}
              highest_threshold: {type: number, description: That score for the one with the closest rivals.}
              margin: {type: number, description: By so much a score must exceed the mean of the next three sources.}
              target_rate: {$ref: "#/$defs/share", description: The configured false-positive rate.}
              n_real_needed: {type: integer, minimum: 0, description: Real sources that this rate needs.}
              n_verified: {type: integer, minimum: 0, description: Real items that verify as copies and are no duplicates.}
              n_takes: {type: integer, minimum: 0, description: Real items that are probably takes of a training source.}
              expected_by_chance: {type: number, description: The false-positive rate times the samples that are no copies.}
              n_real: {type: integer, minimum: 1, description: Real sources that set the thresholds.}
              held_out: {type: boolean, description: Whether they are held out.}
              false_positive_rate: {$ref: "#/$defs/share", description: Highest expected rate of a model without memorization.}
              p: {$ref: "#/$defs/share", description: Probability of so many memorized samples from such a model.}
      verified:
        description: Samples that pixel-level verification confirms as copies (n out of `of`). Only content has this key.
        type: object
        additionalProperties: false
        required: [n, of, high, training, stills, n_worth_a_look, held_out]
        properties:
          n: {type: integer, minimum: 0}
          of: {type: integer, minimum: 0}
          high: {$ref: "#/$defs/share", description: Upper end of the one-sided exact interval of their rate.}
          training:
            description: The copied training items, each as the ids of its duplicates.
            type: array
            items: {type: array, minItems: 1, items: {type: string}}
          stills: {type: boolean, description: Whether the corpus has images only.}
          n_worth_a_look: {type: integer, minimum: 0, description: Samples below the threshold that score as some real copies do.}
          held_out:
            description: Held-out items that also pass verification (n out of `of`). The ten closest pairs are listed.
            type: object
            additionalProperties: false
            required: [n, of, pairs]
            properties:
              n: {type: integer, minimum: 0}
              of: {type: integer, minimum: 0}
              pairs: {type: array, items: {type: object, required: [held_out, training, score]}}
          baseline:
            description: Real items that also pass verification (n out of `of`). They are held-out items, or else training items.
            type: object
            additionalProperties: false
            required: [n, of]
            properties:
              n: {type: integer, minimum: 0}
              of: {type: integer, minimum: 0}
              pairs: {type: array, description: The ten closest that are no leaks., items: {type: object, required: [real, training]}}
          p: {type: number, description: "One-sided exact test of both counts, where real items verify."}
          mismatch:
            description: Where real items verify, how loose the closest copy is on each side. It is 0 for an exact copy.
            type: object
            additionalProperties: false
            properties:
              samples: {type: [number, "null"]}
              real: {type: [number, "null"]}
              p: {type: number, description: Probability that some sample comes this close by chance. It is 1 if a real item does.}
          untested:
            description: Samples with a pair whose frames could not be read again, and one reason. It is untrusted.
            type: object
            additionalProperties: false
            required: [n, reason]
            properties: {n: {type: integer, minimum: 1}, reason: {type: string}}
      templates:
        description: >-
          n samples show a template common to many training items. The most frequent template is in at least `shared` items,
          `training` among them. `replayed` lists the prompts with a sample that is flagged without templates.
        type: object
        additionalProperties: false
        required: [n, replayed]
        properties:
          n: {type: integer, minimum: 0}
          shared: {type: integer, minimum: 3}
          training: {type: string}
          training_file: {type: string, description: Its file. The text is untrusted.}
          replayed: {type: array, items: {type: string}}
      n_copies: {type: integer, minimum: 0, description: "For motion: the verified copies that also match their source by it."}
      per_sample:
        description: >-
          Rate of flagged samples, excluding templates, with an interval clustered by prompt. `baseline` is the held-out
          baseline. null without a score.
        $ref: "#/$defs/rate"
        properties: {baseline: {$ref: "#/$defs/rate"}}
      findings:
        description: >-
          Rates of the samples that are copies, and of those that show the same scene and are none. Each `baseline` is that of
          real items. Only content has this key; it is null for a model conditioned on frames.
        type: [object, "null"]
        additionalProperties: false
        required: [copies, same_scene, scenes_memorized, check]
        properties:
          copies: {$ref: "#/$defs/rate", properties: {baseline: {$ref: "#/$defs/rate"}}}
          same_scene: {$ref: "#/$defs/rate", properties: {baseline: {$ref: "#/$defs/rate"}}}
          scenes_memorized: {type: boolean, description: Whether real items share the scene of a training item less often.}
          check:
            description: >-
              Real pairs that share a scene (`of`), and those that verify as copies (n). `neighbours` are real items with their
              best match, and `moments` are two moments of one training video.
            type: object
            propertyNames: {enum: [neighbours, moments]}
            additionalProperties: {type: object, required: [n, of]}
      beyond_input:
        description: >-
          Decides the answer for a model conditioned on frames. It is the rate of flagged samples among those not started from
          a held-out video. `baseline` is the rate at which the others reproduce their true continuations.
        $ref: "#/$defs/rate"
        properties: {baseline: {$ref: "#/$defs/rate"}}
      calibrated:
        description: >-
          The answer at a threshold calibrated to the false-positive rate `rate`, on `n` training items searched against all
          other scenes. Absent if the threshold in force is calibrated, or if there are too few items.
        type: object
        additionalProperties: false
        required: [threshold, rate, n, answer, reason, share, low, high, held_out]
        properties:
          threshold: {type: number}
          rate: {$ref: "#/$defs/share"}
          n: {type: integer, minimum: 1}
          answer: {enum: [replays, no evidence, inconclusive, not defined]}
          reason: {type: string, minLength: 1}
          share: {$ref: "#/$defs/share"}
          low: {$ref: "#/$defs/share"}
          high: {$ref: "#/$defs/share"}
          held_out: {$ref: "#/$defs/floor"}
      dismissed:
        description: >-
          Prompts whose matches were dismissed by the label 0, and the rate by score without them. `share` still counts them.
        type: object
        additionalProperties: false
        required: [n, share]
        properties: {n: {type: integer, minimum: 1}, share: {$ref: "#/$defs/share"}}
      worst:
        type: array
        maxItems: 10
        items:
          type: object
          additionalProperties: false
          required: [generated, training, score, generated_frame, training_frame, prompt, caption, copies, memorised,
                     preset, search, view]
          properties:
            generated: {type: string}
            checkpoint: {type: string, description: "Such as 'step 500', if the name of the sample states it."}
            generated_file:
              type: string
              minLength: 1
              description: >-
                Path of a sample generated elsewhere, as its list or folder names it. Absent for other samples. The text is
                untrusted.
            training: {type: string}
            training_file:
              type: string
              minLength: 1
              description: File or URL of the training item, as its list or folder names it. The text is untrusted.
            score: {type: number}
            generated_s: {type: [number, "null"], description: Where the segment begins in the sample. It is null for a still.}
            training_s: {type: [number, "null"], description: Where it begins in the training file.}
            duration_s: {type: number, description: How long it lasts in the sample. It is 0 for one moment.}
            speed: {type: number, description: Seconds of the training video in a second of the sample.}
            generated_frame: {type: integer}
            training_frame: {type: integer}
            prompt: {type: string}
            caption: {type: string}
            copies: {type: integer}
            flagged: {type: boolean, description: As in tables/matches.csv.}
            memorized: {type: boolean, description: As in tables/matches.csv.}
            memorised: {type: boolean, description: "The released name of `flagged`, and not of `memorized`."}
            verified: {type: boolean, description: Whether its pixels show it to be a copy. Such pairs come first.}
            shared: {type: integer, description: Training items with the template that explains the match.}
            scene: {type: boolean, description: "Whether the pixels show the same scene, and no copy."}
            versions: {type: integer, minimum: 2, description: "Training files that show its picture or shot, if there are several."}
            more_versions: {type: boolean, description: Whether it has further versions that were not tested.}
            regularization: {type: boolean, description: Whether the training item is a regularization image.}
            preset: {type: string}
            search: {type: string}
            view:
              type: string
              description: The view that matched, such as mirrored, as in tables/matches.csv. '' for the original view.
            generated_box:
              $ref: "#/$defs/box"
              description: "Matching region of the generated frame; only regions have this key and the following ones."
            training_box: {$ref: "#/$defs/box", description: Matching region of the training frame.}
            generated_seconds: {$ref: "#/$defs/seconds", description: First and last matching second of the sample.}
            training_seconds:
              $ref: "#/$defs/seconds"
              description: First and last matching second, counted from the start of the source video.
            place: {type: string, description: "Where the region stands in the generated frame, in words."}
            part: {type: string, description: "Which part of the training frame it is, in words."}
            inliers:
              {type: integer, minimum: 0, description: "Keypoint matches consistent with one translation, rotation and scale."}
  box:
    type: array
    description: Left, top, width and height as fractions of the frame's sides.
    minItems: 4
    maxItems: 4
    items: {type: number, minimum: 0, maximum: 1}
  seconds:
    type: array
    description: Two times in seconds. Empty for an image, or if the score is below the threshold.
    maxItems: 2
    items: {type: number, minimum: 0}
