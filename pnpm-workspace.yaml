packages:
  - packages/*
  - apps/*
  - examples/*
  - protos
  - deploy
  - test
  - tools
  - tools/reference
pmOnFail: ignore
nodeVersion: 24.21.0
extendNodePath: false
# The root package has no dependencies, so that npm can install it from its git URL. The tools that all packages share are
# dependencies of `tools`, and are hoisted to the root.
publicHoistPattern:
  - "@arethetypeswrong/cli"
  - "@biomejs/biome"
  - "@changesets/cli"
  - "@quorate/harness"
  - "@types/node"
  - "@vitest/coverage-v8"
  - fast-check
  - knip
  - oxlint
  - oxlint-tsgolint
  - publint
  - turbo
  - typescript
  - vite
  - vitest
  - node-darwin-*
  - node-linux-*
allowBuilds:
  classic-level: false
  esbuild: false
  protobufjs: false
catalog:
  "@arethetypeswrong/cli": 0.18.5
  "@biomejs/biome": 2.6.8
  "@changesets/cli": 3.0.3
  "@codemirror/commands": 6.11.1
  "@codemirror/lang-javascript": 6.2.5
  "@codemirror/language": 6.13.1
  "@codemirror/lint": 6.9.8
  "@codemirror/state": 6.7.6
  "@codemirror/view": 6.43.15
  "@fastify/static": 10.1.11
  "@grpc/grpc-js": 1.14.7
  "@grpc/proto-loader": 0.8.1
  "@grpc/reflection": 1.0.4
  "@lezer/highlight": 1.2.5
  "@opentelemetry/api": 1.10.0
  "@opentelemetry/core": 3.2.0
  "@opentelemetry/exporter-trace-otlp-proto": 0.302.0
  "@opentelemetry/resources": 3.2.0
  "@opentelemetry/sdk-trace": 3.1.2
  "@peculiar/x509": 3.1.0
  "@preact/signals": 2.11.4
  "@reduxjs/toolkit": 2.16.0
  "@seriousme/openapi-schema-validator": 2.11.0
  "@sveltejs/acorn-typescript": 1.0.13
  "@types/node": ^24.0.0
  "@types/pngjs": 6.0.5
  "@valibot/to-json-schema": 1.8.0
  "@vitest/coverage-v8": 5.1.1
  # store-level depends on the internals of these two (docs/internals/rules/storage.md).
  abstract-level: 3.1.1
  classic-level: 3.0.0
  acorn: 8.19.0
  amaro: 1.3.0
  commander: 15.1.0
  croner: 11.2.0
  diff: 10.0.1
  esbuild: 0.28.2
  etcd3: 1.1.2
  fast-check: 4.10.2
  fastest-levenshtein: 1.0.16
  fastify: 5.12.8
  get-tsconfig: 4.14.8
  hdr-histogram-js: 3.0.1
  knip: 6.44.2
  kubernetes-models: 5.1.0
  level: 10.0.0
  oxlint-tsgolint: 7.0.2007
  oxlint: 1.94.0
  pino: 10.4.0
  playwright-core: 1.65.1
  pngjs: 7.0.0
  preact: 11.2.0
  prom-client: 15.1.3
  protobufjs: 7.6.6
  publint: 0.3.25
  typedoc: 0.28.20
  typedoc-plugin-markdown: 4.14.1
  typescript: 7.0.2
  reflect-metadata: 0.2.2
  sorted-btree: 2.1.0
  turbo: 2.11.11
  uplot: 1.6.32
  valibot: ^1.0.0
  vite: 8.3.8
  vitest: 5.1.1
  xstate: 5.33.4
  # The lower bound of the peer range of @quorate/xstate.
  xstate-oldest: npm:xstate@5.19.0
  yaml: 2.9.1
  zod: 4.6.7
catalogs:
  # TypeDoc needs the JavaScript compiler API, which TypeScript 7 does not have.
  typedoc:
    typescript: 6.0.3
