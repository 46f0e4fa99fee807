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
allowBuilds:
  classic-level: false
  esbuild: false
  protobufjs: false
catalog:
  "@arethetypeswrong/cli": 0.18.6
  "@biomejs/biome": 2.6.13
  "@changesets/cli": 3.2.0
  "@codemirror/commands": 6.11.2
  "@codemirror/lang-javascript": 6.2.5
  "@codemirror/language": 6.13.2
  "@codemirror/lint": 6.9.8
  "@codemirror/state": 6.7.6
  "@codemirror/view": 6.45.0
  "@fastify/static": 11.0.2
  "@grpc/grpc-js": 1.14.7
  "@grpc/proto-loader": 0.8.1
  "@grpc/reflection": 1.0.4
  "@lezer/highlight": 1.2.5
  "@opentelemetry/api": 1.10.0
  "@opentelemetry/core": 3.2.0
  "@opentelemetry/exporter-trace-otlp-proto": 0.303.0
  "@opentelemetry/resources": 3.2.0
  "@opentelemetry/sdk-trace": 3.2.0
  "@peculiar/x509": 3.2.0
  "@preact/signals": 2.12.0
  "@reduxjs/toolkit": 2.17.0
  "@seriousme/openapi-schema-validator": 2.12.0
  "@sveltejs/acorn-typescript": 1.0.13
  "@types/node": ^26.6.13
  "@valibot/to-json-schema": 1.8.1
  "@vitest/coverage-v8": 5.1.2
  # store-level depends on the internals of these two (docs/internals/rules/storage.md).
  abstract-level: 3.1.1
  classic-level: 3.0.0
  acorn: 8.19.2
  amaro: 1.3.0
  commander: 15.1.0
  croner: 11.2.3
  diff: 10.0.1
  esbuild: 0.28.2
  etcd3: 1.1.2
  fast-check: 5.0.1
  fastest-levenshtein: 1.0.16
  fastify: 5.12.13
  get-tsconfig: 4.14.8
  hdr-histogram-js: 3.0.1
  knip: 6.63.0
  kubernetes-models: 5.1.0
  # Only for tests, and for the archived programs of release 0.8.0.
  level: 10.0.0
  oxlint-tsgolint: 7.1.2003
  oxlint: 1.101.0
  pino: 10.4.0
  playwright-core: 1.66.1
  pngjs: 9.2.0
  preact: 11.3.1
  prom-client: 15.1.3
  protobufjs: 8.8.1
  publint: 0.3.25
  typedoc: 0.28.20
  typedoc-plugin-markdown: 4.14.2
  typescript: 7.1.2
  reflect-metadata: 0.2.2
  sorted-btree: 2.1.0
  turbo: 2.11.20
  uplot: 1.6.32
  valibot: ^1.6.0
  vite: 8.4.6
  vitest: 5.1.2
  xstate: 5.33.5
  # The lower bound of the peer range of @quorate/xstate.
  xstate-oldest: npm:xstate@5.19.0
  yaml: 2.9.1
  zod: 4.7.4
catalogs:
  # TypeDoc needs the JavaScript compiler API, which TypeScript 7 does not have.
  typedoc:
    typescript: 6.0.3
permissions:
  "@reduxjs/toolkit":
    skills: false
