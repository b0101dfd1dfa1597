expert: true
description: The report page, results/<run>/report.html.
type: object
additionalProperties: false
default: {}
properties:
  pairs:
    description: Most pairs with previews, strongest first. A pair of 32 x 32 pixels takes about 6 kB. Whole videos get 40.
    type: integer
    minimum: 0
    maximum: 10000
    default: 300
  videos:
    description: >-
      Whether media are embedded `inside` the page or stored `beside` it, in results/<run>/report. Send that folder along with
      the page.
    enum: [inside, beside]
    default: inside
