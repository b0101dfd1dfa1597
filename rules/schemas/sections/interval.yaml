expert: true
description: Confidence intervals of the tables.
type: object
additionalProperties: false
default: {}
properties:
  level: {type: number, exclusiveMinimum: 0.5, exclusiveMaximum: 1, default: 0.95, description: Confidence level.}
  method: {enum: [wilson, exact], default: wilson, description: Interval method for rates. exact is Clopper-Pearson.}
  draws: {type: integer, minimum: 100, maximum: 100000, default: 500, description: Bootstrap samples.}
