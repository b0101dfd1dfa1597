description: Mitigations, by name. Each generates again with an optimized prompt embedding (Wen et al. 2407.21720).
type: object
default: {}
propertyNames: {$ref: "#/$defs/slug"}
additionalProperties: {$ref: "#/$defs/mitigation"}
$defs:
  mitigation:
    type: object
    additionalProperties: false
    required: [model]
    properties:
      model:
        description: Model to mitigate. Its pipeline must be TextToVideoSDPipeline or StableDiffusionPipeline.
        $ref: "#/$defs/slug"
      objective:
        expert: true
        description: Guidance magnitude to minimize at the first step.
        enum: [content, motion]
        default: content
      target:
        expert: true
        description: Target magnitude, as a quantile over non-memorized prompts.
        type: number
        minimum: 0
        maximum: 1
        default: 0.5
      steps:
        expert: true
        description: Maximum optimizer steps.
        type: integer
        minimum: 1
        maximum: 10000
        default: 10
      rate:
        expert: true
        description: Learning rate of Adam.
        type: number
        exclusiveMinimum: 0
        maximum: 10
        default: 0.05
      prompts:
        expert: true
        description: Number of prompts, most duplicated first.
        type: integer
        minimum: 1
        default: 12
      splits:
        expert: true
        description: Splits of the prompts' targets. Prompts without a target are always included.
        $ref: "#/$defs/splits"
      samples:
        expert: true
        description: Samples per prompt, counted from the first.
        type: integer
        minimum: 1
        maximum: 10000
        default: 1
