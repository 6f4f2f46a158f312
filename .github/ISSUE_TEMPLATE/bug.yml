name: Something does not work
description: A message was lost or took effect twice, an error, a wrong text, or anything else that should not happen
labels: [bug]
body:
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
      description: If a message was lost or took effect twice, please say so in the first line. We look at these reports first.
    validations:
      required: true
  - type: textarea
    attributes:
      label: How can we see it?
      description: A short program is best. "sekali explain KEY" shows what Sekali knows about one message. Remove passwords and personal data.
      render: text
    validations:
      required: true
  - type: textarea
    attributes:
      label: Log lines
      render: text
  - type: input
    attributes:
      label: Versions
      placeholder: Sekali v0.1.0, Go 1.27, RabbitMQ 4.1, PostgreSQL 17 with pgx
    validations:
      required: true
