apiRules:
  # The harness is public for Vigil's own tests. Only its namespace Vigil.Sim.Etcd is a supported API.
  - exclude:
      uidRegex: ^Vigil\.Sim\.Harness
