packages:
  - packages/*
  - examples
  - bench

# One version of every dependency of the packages. Those for run time have ranges, so that users can update them.
# The top package.json names its versions itself, because npm reads it and knows no catalog.
catalog:
  "@grafana/schema": 13.2.3
  aws4fetch: ^1.0.20
  cli-table3: ^0.6.5
  commander: ^14.0.3
  dockerfile-utils: 0.16.3
  fast-check: 4.10.2
  https-proxy-agent: ^9.1.2
  jsonrpc-lite: ^2.2.0
  # Version 5 needs Node.js 22.
  kubernetes-models: 4.5.0
  log-update: ^6.1.0
  picocolors: ^1.1.1
  preact: 10.29.8
  prom-client: ^15.1.3
  yaml: ^2.9.1
  zod: ^4.6.7

onlyBuiltDependencies:
  - esbuild
