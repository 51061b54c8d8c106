packages:
  - packages/*
  - examples
  - bench

# One version of every dependency of the packages. Those for run time have ranges, so that users can update them.
# The top package.json names its versions itself, because npm reads it and knows no catalog.
catalog:
  "@grafana/schema": 13.2.3
  aws4fetch: ^1.0.20
  commander: ^15.1.0
  dockerfile-utils: 0.16.3
  fast-check: 5.0.1
  get-east-asian-width: ^1.7.0
  jsonrpc-lite: ^2.2.0
  kubernetes-models: 5.1.0
  log-update: ^8.0.0
  preact: 11.3.0
  prom-client: ^15.1.3
  yaml: ^2.9.1
  zod: ^4.7.3

allowBuilds:
  esbuild: true
