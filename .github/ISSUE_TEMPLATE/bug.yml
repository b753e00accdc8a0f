name: Bug report
description: Report an incorrect response, a crash, a violated property, or an undocumented difference from etcd.
labels: [bug]
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
      description: Include the output as text. For a difference from etcd, include etcd's response and version.
    validations:
      required: true
  - type: textarea
    id: how
    attributes:
      label: Steps to reproduce
      description: Provide the commands or a small program. For a simulation failure, provide the replay command and the schedule file.
      render: shell
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `vigil version`, or the commit.
    validations:
      required: true
  - type: input
    id: system
    attributes:
      label: System
      description: Your operating system, and the output of `dotnet --version`.
