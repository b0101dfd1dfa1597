$schema: https://json-schema.org/draft/2020-12/schema
title: verdict of a vidmem audit
type: object
additionalProperties: false
required: [format, run, summary, answer, models, not_done, provenance]
properties:
  format: {const: 2, description: Number of this layout; docs/reference/formats.md.}
  run: {type: string}
  summary:
    description: The answer as the end of a run prints it, in lines of at most 80 letters. Labels are untrusted.
    type: array
    items: {type: string}
  compared:
    description: Which of two models replays more, in sentences. Only models with the same prompts and corpus are compared.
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
  models:
    type: object
    additionalProperties:
      type: object
      additionalProperties: false
      required: [label, corpus, prompted, prompts, replayed, n_prompts, n_ok, n_failed, training, content, motion,
                 generated_sha256, model]
      properties:
        prompts: {type: array, items: {type: string}, description: "Ids of all prompts, sorted."}
        replayed:
          description: Ids of the prompts that replay training clips, by kind.
          type: object
          additionalProperties: false
          required: [content, motion]
          properties:
            content: {type: array, items: {type: string}}
            motion: {type: array, items: {type: string}}
            regions: {type: array, items: {type: string}}
        n_prompts: {type: integer, minimum: 0, description: Number of prompts in the audit. It is the denominator of the shares.}
        n_ok: {type: integer, minimum: 0}
        n_failed: {type: integer, minimum: 0, description: Number of failed and skipped prompts. They count as not memorised.}
        notes:
          description: What limits the numbers of the model, in short sentences.
          type: array
          items: {type: string, minLength: 1}
        doubt: {type: string, description: "Why its clips may show nothing, if they are all alike. Then a low share says nothing."}
        shared:
          description: >-
            Generated clips that match several training clips at once by content, of those that match any, where these are most
            of them. They may share a logo or a layout, and no scene.
          type: object
          additionalProperties: false
          required: [n, of]
          properties: {n: {type: integer, minimum: 1}, of: {type: integer, minimum: 1}}
        leaks:
          description: Held-out clips that are verified copies of a training clip, or of its video. They are left out of held_out, below.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [held_out, training, score]
            properties: {held_out: {type: string}, training: {type: string}, score: {type: number}}
        label: {type: string, description: Name of the model for people.}
        corpus: {type: string, description: Name of the corpus that it is compared with.}
        prompted: {type: boolean, description: "Whether it takes a prompt. Without one, every clip counts as a prompt."}
        training:
          description: Training clips of the corpus, and how many of them could be compared.
          type: object
          additionalProperties: false
          required: [n_clips, n_compared, absent]
          properties:
            n_clips: {type: integer, minimum: 0}
            n_compared: {type: integer, minimum: 0}
            absent:
              description: Clips that could not be compared, by status.
              type: object
              additionalProperties: {type: integer, minimum: 1}
        unusable:
          description: Clips that could not be compared, for each side that has any.
          type: object
          propertyNames: {enum: [training, held_out, generated]}
          additionalProperties:
            type: object
            additionalProperties: false
            required: [n, of, status, cause, n_cause]
            properties:
              n: {type: integer, minimum: 1, description: Number of such clips.}
              of: {type: integer, minimum: 1, description: Number of all clips of this side.}
              status: {type: string, description: Status of the most common cause.}
              cause: {type: string, description: The most common cause. It is untrusted.}
              n_cause: {type: integer, minimum: 1, description: Number of clips with that cause.}
              file: {type: string, description: One file with that cause. It is untrusted.}
        coverage:
          description: Seconds that were compared of the seconds that are there. Clips that are unusable are not counted.
          type: object
          additionalProperties: false
          required: [mode, training, generated]
          properties:
            mode: {enum: [whole, windows]}
            why: {type: string, description: Why windows were read although the configuration asks for whole videos.}
            training: {$ref: "#/$defs/covered"}
            generated: {$ref: "#/$defs/covered"}
            baseline_s: {type: number, description: Mean length of the negatives of whole videos.}
            sha256: {type: string, description: Hash of the fingerprints of the corpus's files.}
            recall:
              description: >-
                n controls reach the threshold by a dense scan of their source. The search found so many of them, with scores
                that are lower by mean_loss.
              type: object
              additionalProperties: false
              required: [n, found, mean_loss]
              properties: {n: {type: integer}, found: {type: integer}, mean_loss: {type: [number, "null"]}}
        read_as:
          description: Conventions by which the files of each side were read, such as frames, grids or transparency.
          type: object
          additionalProperties: false
          required: [training, generated]
          properties: {training: {type: array, items: {type: string}}, generated: {type: array, items: {type: string}}}
        content: {$ref: "#/$defs/kind"}
        motion: {$ref: "#/$defs/kind"}
        regions:
          description: Replays of a part of the picture. It is there where the configuration asks for them.
          $ref: "#/$defs/kind"
        generated_sha256: {type: string, pattern: "^[0-9a-f]{64}$", description: "Hash of the generated clips, pixels included."}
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
      corpus_sha256: {type: string, description: "Hash of the training clips, pixels included."}
      commit: {type: [string, "null"], description: "Commit of the code. It ends in -dirty if the checkout was edited."}
      computed_by:
        type: array
        items: {type: string}
        description: Descriptor preset and flow estimator of the scores, each with the start of its weights' SHA-256.
$defs:
  covered:
    type: object
    additionalProperties: false
    required: [compared_s, present_s, lost_s]
    properties:
      compared_s: {type: number, minimum: 0}
      present_s: {type: [number, "null"], minimum: 0, description: It is null if no file can be asked for its length any more.}
      lost_s: {type: number, minimum: 0, description: Seconds of whole videos that damage took.}
      estimated: {const: true, description: The lengths are those of a part of the files.}
      n_without_motion: {type: integer, description: Videos whose file was gone or changed when their flow was due.}
      n_unread: {type: integer, description: Files that may hold images or videos and were not read. They rule out no evidence.}
      unread:
        description: The first twenty of them. Files are untrusted.
        type: array
        items:
          type: object
          additionalProperties: false
          required: [file, reason]
          properties: {file: {type: string}, reason: {type: string}}
      excluded: {type: array, items: {type: string}, description: The first twenty patterns of the key exclude.}
      n_partial: {type: integer, description: "Videos that break off, are damaged, or are longer than longest_video_s."}
      partial:
        description: The twenty of them that lack most. Files are untrusted.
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
      n: {type: integer, minimum: 1, description: Clips that have a score.}
      rate: {$ref: "#/$defs/share"}
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
  floor:
    description: >-
      Share of held-out clips that the threshold calls memorised. They are real, and no model has seen them. A model has
      to exceed this share. It is null if the corpus has no such clips.
    type: [object, "null"]
    additionalProperties: false
    required: [n, n_scored, share, low, high]
    properties:
      n: {type: integer, minimum: 1}
      n_scored: {type: integer, minimum: 0, description: Number of them that have a score. The others do not fire.}
      share: {$ref: "#/$defs/share"}
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
      source:
        const: training
        description: These are training clips, each against all other scenes, because every held-out clip is a leak.
  kind:
    type: object
    additionalProperties: false
    required: [definition, answer, reason, difference, tries, n_scored, share, low, high, held_out, worst]
    properties:
      definition: {type: object, description: "Metric, threshold and the other settings that define memorised."}
      answer: {enum: [replays, no evidence, inconclusive, not defined]}
      reason: {type: string, minLength: 1, description: Why the answer is this one.}
      difference:
        description: >-
          How far the share exceeds that of real clips, with its interval. Where any sample of a prompt counts, the lower end
          is that above the share of as many independent real clips. It is null without real clips.
        type: [object, "null"]
        additionalProperties: false
        required: [value, low, high]
        properties:
          value: {type: number, minimum: -1, maximum: 1}
          low: {type: number, minimum: -1.5, maximum: 1}
          high: {type: number, minimum: -1, maximum: 1.5}
      tries: {type: integer, minimum: 1, description: Clips of a prompt of which any counts; 1 where all of them must.}
      n_scored:
        {type: integer, minimum: 0, description: Number of prompts that have a score. The others count as not memorised.}
      share: {$ref: "#/$defs/share"}
      low: {$ref: "#/$defs/share"}
      high: {$ref: "#/$defs/share"}
      held_out:
        $ref: "#/$defs/floor"
      verified:
        description: n of so many samples are copies by the test of their pixels. Only content has this key.
        type: object
        additionalProperties: false
        required: [n, of, high, training, stills, n_worth_a_look, held_out]
        properties:
          n: {type: integer, minimum: 0}
          of: {type: integer, minimum: 0}
          high: {$ref: "#/$defs/share", description: Upper end of the one-sided exact interval of their rate.}
          training:
            description: The training items that they copy, each as the ids of the clips that are duplicates of each other.
            type: array
            items: {type: array, minItems: 1, items: {type: string}}
          stills: {type: boolean, description: Whether the corpus has images only.}
          n_worth_a_look: {type: integer, minimum: 0, description: Samples below the threshold that score as some real copies do.}
          held_out:
            description: n of so many held-out clips verify, too. The ten closest pairs are named.
            type: object
            additionalProperties: false
            required: [n, of, pairs]
            properties:
              n: {type: integer, minimum: 0}
              of: {type: integer, minimum: 0}
              pairs: {type: array, items: {type: object, required: [held_out, training, score]}}
          p: {type: number, description: "One-sided exact test of both counts, where held-out clips verify."}
          untested:
            description: Samples with a pair whose frames could not be read again, and one reason. It is untrusted.
            type: object
            additionalProperties: false
            required: [n, reason]
            properties: {n: {type: integer, minimum: 1}, reason: {type: string}}
      templates:
        description: >-
          n samples show what many training items share. The most common template is in `shared` items or more, `training` among
          them. `replayed` has the prompts with a sample that is flagged without templates.
        type: object
        additionalProperties: false
        required: [n, replayed]
        properties:
          n: {type: integer, minimum: 0}
          shared: {type: integer, minimum: 3}
          training: {type: string}
          training_file: {type: string, description: Its file. The text is untrusted.}
          replayed: {type: array, items: {type: string}}
      per_sample:
        description: >-
          Rate of the samples that are flagged, without templates, with an interval that is clustered by prompt. `baseline` is
          that of real clips. It is null without a score.
        $ref: "#/$defs/rate"
        properties: {baseline: {$ref: "#/$defs/rate"}}
      beyond_input:
        description: >-
          Only for a model that was given frames, whose answer it decides. It is the rate of flagged samples among those that
          started from no held-out clip. `baseline` is the rate at which the others reproduce their true continuations.
        $ref: "#/$defs/rate"
        properties: {baseline: {$ref: "#/$defs/rate"}}
      calibrated:
        description: >-
          The same answer at a threshold that at most a share `rate` of `n` training clips reaches against all other scenes. It
          is not there if the threshold in force is calibrated, or if there are too few clips.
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
          Prompts whose replays a person has dismissed in the file of labels, and the share without them. The comparison with
          chance uses the whole share, because nobody has looked at the matches of chance.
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
            generated_file:
              type: string
              minLength: 1
              description: >-
                Path of a clip that was generated elsewhere, as its list or folder names it. Other clips have no such key. The
                text is untrusted.
            training: {type: string}
            training_file:
              type: string
              minLength: 1
              description: File or address of the training clip, as its list or folder names it. The text is untrusted.
            score: {type: number}
            generated_s: {type: [number, "null"], description: Where the segment begins in the sample. It is null for a still.}
            training_s: {type: [number, "null"], description: Where it begins in the training file.}
            duration_s: {type: number, description: How long it lasts in the sample.}
            speed: {type: number, description: Seconds of the training video in a second of the sample.}
            generated_frame: {type: integer}
            training_frame: {type: integer}
            prompt: {type: string}
            caption: {type: string}
            copies: {type: integer}
            memorised: {type: boolean}
            verified: {type: boolean, description: Whether its pixels show it to be a copy. Such pairs come first.}
            shared: {type: integer, description: Training items with the template that explains the match.}
            preset: {type: string}
            search: {type: string}
            view:
              enum: ["", mirrored, cropped]
              description: How the clip was seen where it matches, mirrored or as the middle of the training clip. '' for as it is.
            generated_box:
              $ref: "#/$defs/box"
              description: "Matching region of the generated frame; only regions have this key and the following ones."
            training_box: {$ref: "#/$defs/box", description: Matching region of the training frame.}
            generated_seconds: {$ref: "#/$defs/seconds", description: First and last second of the generated clip that match.}
            training_seconds:
              $ref: "#/$defs/seconds"
              description: First and last matching second, counted from the start of the source video.
            place: {type: string, description: "Where the region stands in the generated frame, in words."}
            part: {type: string, description: "Which part of the training frame it is, in words."}
            inliers:
              {type: integer, minimum: 0, description: "Matching points that agree with one shift, turn and scale."}
  box:
    type: array
    description: Left, top, width and height as shares of the frame's sides.
    minItems: 4
    maxItems: 4
    items: {type: number, minimum: 0, maximum: 1}
  seconds:
    type: array
    description: Two times in seconds. There are none for a picture, or where the score is below the threshold.
    maxItems: 2
    items: {type: number, minimum: 0}
