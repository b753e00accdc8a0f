name: Feature request
description: Request an unsupported etcd call, a fault, a property, a search strategy, or documentation.
labels: [idea]
body:
  - type: textarea
    id: why
    attributes:
      label: What do you want to do?
      description: Describe the problem first, and then the solution that you propose.
    validations:
      required: true
  - type: textarea
    id: instead
    attributes:
      label: What is your current workaround?
