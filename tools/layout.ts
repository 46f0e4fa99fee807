/** The imports that one workspace folder is allowed, besides its own files. */
export interface Folder {
  readonly path: string;
  readonly name: string;
  /** Package names that sources of the folder may import; `node:*` stands for the built-in modules. */
  readonly imports: readonly string[];
  /** Package names of which sources may import types only. */
  readonly importsTypes?: readonly string[];
  /** Modules from which sources may import only the given names. */
  readonly importsOnly?: Readonly<Record<string, readonly string[]>>;
  /** Packages that only one source file may import, by that file's path in the folder. */
  readonly importsOfFile?: Readonly<Record<string, readonly string[]>>;
  /**
   * Whether the platform's clock, timers and random numbers are banned, because time and randomness must be injected.
   */
  readonly pure?: true;
  /**
   * The folders under `src`, lowest layer first: each may import only those before it. The files directly in `src`
   * compose the layers, and no layer imports them. The subfolders of a layer may be ordered too, as in `actors/alarms`.
   */
  readonly layers?: readonly string[];
  /** By layer, the folders and files under `src` that its tests must not import. Other tests may import any layer. */
  readonly forbiddenInTests?: Readonly<Record<string, readonly string[]>>;
  /** Packages that its tests may import, in addition to the above and to {@link testImports}. */
  readonly inTests?: readonly string[];
}

const libraries: readonly Folder[] = [
  { path: "packages/varint", name: "@quorate/varint", imports: [], pure: true },
  { path: "packages/primitives", name: "@quorate/primitives", imports: [], pure: true },
  { path: "packages/synod", name: "@quorate/synod", imports: [], pure: true },
  { path: "packages/membership", name: "@quorate/membership", imports: ["@quorate/synod"], pure: true },
  { path: "packages/machine", name: "@quorate/machine", imports: [], pure: true },
  { path: "packages/linearizability", name: "@quorate/linearizability", imports: [], pure: true },
  {
    path: "packages/replica",
    name: "@quorate/replica",
    imports: ["@quorate/varint", "@quorate/synod", "@quorate/membership", "sorted-btree"],
    pure: true,
    layers: [
      "api", // Interfaces, peer messages and errors
      "encoding", // Values and stored records
      "memory", // An in-memory store and transport
      "cache", // Recently used registers and ranges
      "operations", // Pure evaluation of queued changes
      "acceptor", // The Paxos acceptor and its disk writes
      "peers", // Sending requests and counting responses
      "indexing", // The index of pending work
      "configuration", // The configuration in force, and its quorums
      "dependencies", // What the components above share
      "ranges", // Fetching, settling and pacing for all jobs that compare stores
      "membership", // Changes of the configuration
      "admin", // The service through which operators request them
      "placement", // Which node does a piece of work
      "forwarding", // Forwarding writes to a key's current proposer
      "proposer", // Client operations
      "transactions", // Multi-key transactions
      "list",
      "watch",
      "list-snapshots", // Lists as snapshots, which subscribe to writes as watches do
      "gc", // Garbage collection
      "repair", // Anti-entropy
      "backup",
      "restore",
      "testing",
    ],
  },
  {
    path: "packages/store-level",
    name: "@quorate/store-level",
    imports: ["@quorate/synod", "@quorate/varint", "node:*"],
    // Any other read of LevelDB could hold a snapshot during a write (R51).
    importsOfFile: { "src/leveldb/database.ts": ["classic-level"] },
    inTests: ["@quorate/replica", "classic-level", "level"],
  },
  {
    path: "packages/transport-grpc",
    name: "@quorate/transport-grpc",
    imports: ["@quorate/replica", "@quorate/protos", "@grpc/grpc-js", "@grpc/reflection", "node:*"],
  },
  {
    path: "packages/client",
    name: "@quorate/client",
    imports: ["@quorate/protos", "@grpc/grpc-js", "node:*"],
    importsTypes: ["@opentelemetry/api", "@quorate/machine"],
  },
  { path: "packages/harness", name: "@quorate/harness", imports: ["@quorate/client", "node:*"] },
  { path: "packages/log", name: "@quorate/log", imports: ["@quorate/client", "@quorate/machine", "node:*"] },
  {
    path: "packages/xstate",
    name: "@quorate/xstate",
    imports: ["@quorate/machine", "xstate"],
    inTests: ["xstate-oldest"],
    pure: true,
  },
  {
    path: "packages/simulator",
    name: "@quorate/simulator",
    imports: [
      "@quorate/synod",
      "@quorate/membership",
      "@quorate/replica",
      "@quorate/machine",
      "@quorate/linearizability",
    ],
    pure: true,
  },
  {
    path: "protos",
    name: "@quorate/protos",
    imports: ["@quorate/varint", "@grpc/grpc-js", "@grpc/proto-loader", "node:*"],
  },
  {
    path: "packages/services",
    name: "@quorate/services",
    imports: [
      "@quorate/synod",
      "@quorate/membership",
      "@quorate/replica",
      "@quorate/machine",
      "@quorate/protos/codecs",
      "@quorate/protos/calls",
      "croner",
    ],
    importsOnly: { "node:crypto": ["createHash", "hash"], "node:zlib": ["crc32"] },
    inTests: ["@quorate/simulator"],
    pure: true,
    layers: [
      "store/base",
      "store/admission",
      "store/auth",
      "store/kv",
      "store/leases",
      "store/locks",
      "store/txn",
      "store/idempotency",
      "store/writes",
      "store/watch",
      "store/restore",
      "store",
      "cluster/directory",
      "cluster/standby",
      "cluster/autopilot",
      "cluster",
      "actors/history",
      "actors/transitions",
      "actors/failures",
      "actors/alarms",
      "actors/effects",
      "actors/instances",
      "actors/messages",
      "actors/repair",
      "actors/steps",
      "actors/watches",
      "actors/deployment",
      "actors/restore",
      "actors",
      "assembly",
      "api",
      "testing",
    ],
    // These would create actors. The store's tests get their nodes from `testing/store-nodes`.
    forbiddenInTests: {
      store: [
        "actors",
        "assembly",
        "api",
        "testing/memory-node",
        "testing/routed-cluster",
        "testing/standby-cluster",
        "testing/virtual-cluster",
      ],
    },
  },
  {
    path: "packages/testing",
    name: "@quorate/testing",
    imports: [
      "@quorate/client",
      "@quorate/machine",
      "@quorate/replica",
      "@quorate/services",
      "@quorate/simulator",
      "node:*",
    ],
  },
];

const applications: readonly Folder[] = [
  {
    path: "apps/node",
    name: "@quorate/node",
    inTests: ["@quorate/simulator", "@seriousme/openapi-schema-validator"],
    layers: [
      "base",
      "net",
      "sandbox",
      "backup",
      "diagnostics",
      "telemetry",
      "grpc",
      "http",
      "start",
      "embedded",
      "dev",
      "cli",
      "integration",
    ],
    imports: [
      "@quorate/services",
      "@quorate/varint",
      "@quorate/synod",
      "@quorate/membership",
      "@quorate/replica",
      "@quorate/machine",
      "@quorate/store-level",
      "@quorate/transport-grpc",
      "@quorate/client",
      "@quorate/log/internal",
      "@quorate/protos",
      "@quorate/visualizer",
      "@fastify/static",
      "@opentelemetry/*",
      "@grpc/grpc-js",
      "@grpc/reflection",
      "@peculiar/x509",
      "@valibot/to-json-schema",
      "amaro",
      "commander",
      "esbuild",
      "fastify",
      "get-tsconfig",
      "pino",
      "prom-client",
      "reflect-metadata",
      "valibot",
      "node:*",
    ],
  },
  {
    path: "apps/etcd",
    name: "@quorate/etcd",
    imports: [
      "@quorate/client",
      "@quorate/log",
      "@quorate/node",
      "@quorate/varint",
      "commander",
      "pino",
      "prom-client",
      "protobufjs",
      "yaml",
      "node:*",
    ],
    layers: [
      "wire", // etcd's messages and errors
      "log", // Replicates a state machine through registers
      "store", // The pure multi-version state machine
      "snapshot", // The file of `etcdctl snapshot save`
      "gateway", // etcd's services, independent of the transport
      "server", // gRPC, JSON and TLS
      "member", // A gateway's own node, and etcd's member changes
      "migration", // Copying from a running etcd
      "cli",
    ],
  },
  {
    path: "apps/visualizer",
    name: "@quorate/visualizer",
    imports: [
      "@quorate/synod",
      "@quorate/simulator",
      "@quorate/linearizability",
      "@codemirror/*",
      "@lezer/highlight",
      "@preact/signals",
      "@sveltejs/acorn-typescript",
      "acorn",
      "diff",
      "fastest-levenshtein",
      "preact",
      "uplot",
      "vite",
      "node:*",
    ],
  },
  {
    path: "apps/demo",
    name: "@quorate/demo",
    imports: ["@quorate/client", "@quorate/harness", "@quorate/machine", "zod", "node:*"],
  },
  {
    path: "examples/joint-consensus",
    name: "@quorate/joint-consensus",
    imports: ["@quorate/membership", "@quorate/synod"],
    inTests: ["@quorate/primitives"],
  },
  {
    path: "examples/shop",
    name: "@quorate/shop",
    imports: ["@quorate/client", "@quorate/machine", "zod", "node:*"],
    inTests: ["@quorate/testing"],
  },
  {
    path: "apps/bench",
    name: "@quorate/bench",
    imports: [
      "@quorate/client",
      "@quorate/harness",
      "@quorate/log",
      "@quorate/machine",
      "@quorate/protos",
      "@grpc/grpc-js",
      "@grpc/proto-loader",
      "etcd3",
      "hdr-histogram-js",
      "zod",
      "node:*",
    ],
  },
];

/** The deployment files. The script in the container image cannot import any package. */
const deployment: Folder = {
  path: "deploy",
  name: "@quorate/deploy",
  imports: ["kubernetes-models", "yaml", "node:*"],
};

/** Every workspace folder with sources, in dependency order. */
export const folders: readonly Folder[] = [...libraries, ...applications, deployment];

/** Packages that every folder may import. */
export const commonImports: readonly string[] = ["@quorate/primitives"];

/** Packages that the tests of every folder may import. */
export const testImports: readonly string[] = ["@quorate/harness", "vitest", "fast-check", "zod", "valibot", "node:*"];
