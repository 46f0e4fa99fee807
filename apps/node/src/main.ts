#!/usr/bin/env node
import type * as Cli from "./cli/main.ts";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < 26 || (major === 26 && minor < 14)) {
  process.stderr.write(`quorate: Node.js must be 26.14 or later, got ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  // Imported after the version check: an older Node.js would fail on these modules with a less helpful error.
  const bundled = await (["start", "dev"].includes(process.argv[2] ?? "") ? loadForNode() : loadForClient());
  // The bundles of bundle.config.ts start faster. They are missing if the program runs from source.
  const { main } = (bundled as typeof Cli | undefined) ?? (await import("./cli/main.ts"));
  await main();
}

async function loadForNode(): Promise<unknown> {
  const { listenForSignals } = await import("./start/signals.ts");
  listenForSignals();
  const { setYoungGenerationGrowth, configureHeap, nodeHeapProfile } = await import("./start/memory/heap.ts");
  await configureHeap(nodeHeapProfile);
  setYoungGenerationGrowth(false);
  const { requireBundle } = await import("./load-bundle.ts");
  return requireBundle(`${import.meta.dirname}/cli/server.cjs`);
}

async function loadForClient(): Promise<unknown> {
  const { loadBundle } = await import("./load-bundle.ts");
  const bundled = loadBundle(`${import.meta.dirname}/cli/bundle.cjs`, process.argv[2] ?? "");
  // Node.js 26 can abort during a fast API call. V8 accepts cached code only under the flags with which it was saved,
  // so they are off only after the bundle has been loaded, and until its code is saved. The same holds for the code of
  // Node.js's own modules, which take three times as long to load without it.
  for (const name of ["http2", "crypto", "perf_hooks", "worker_threads", "zlib"]) process.getBuiltinModule(name);
  const { setFlagsFromString } = process.getBuiltinModule("node:v8");
  setFlagsFromString("--no-turbo-fast-api-calls");
  process.prependOnceListener("exit", () => setFlagsFromString("--turbo-fast-api-calls"));
  return bundled;
}
