name: Bug report
description: A wrong verdict, a crash, or a setup that fails
labels: [bug]
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Include the command, its output and exit code, and the result that you expected.
    validations:
      required: true
  - type: textarea
    id: scenario
    attributes:
      label: Scenario, lab and seed
      description: The smallest files that show the problem. Remove passwords and keys first.
      render: yaml
  - type: textarea
    id: machine
    attributes:
      label: Your machine
      description: The output of `chaos --version` and `chaos doctor`.
      render: text
    validations:
      required: true
