#!/usr/bin/env node
import type * as Cli from "./cli/main.ts";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

// The same range as `engines`. Node 22.18 brought type stripping, and 23.8 the Zstandard that backups need.
if (major < 22 || (major === 22 && minor < 18) || (major === 23 && minor < 8)) {
  process.stderr.write(`quorate: Node.js must be 22.18 or later (23.x: 23.8 or later), got ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  // Imported after the version check: an older Node.js would fail on these modules with a less helpful error.
  const { main } = await (process.argv[2] === "start" ? loadForNode() : loadForClient());
  await main();
}

async function loadForNode(): Promise<typeof Cli> {
  const { listenForSignals } = await import("./start/signals.ts");
  listenForSignals();
  const { letYoungGrow, sizeHeap } = await import("./start/memory/heap.ts");
  await sizeHeap();
  letYoungGrow(false);
  return await import("./cli/main.ts");
}

/** Prefers the output of bundle.config.ts, which starts faster. It is missing if the program runs from source. */
async function loadForClient(): Promise<typeof Cli> {
  // Importing a built-in module would also load everything that it exports lazily.
  const { createRequire, enableCompileCache } = process.getBuiltinModule("node:module");
  const bundle = `${import.meta.dirname}/cli/bundle.cjs`;
  if (!process.getBuiltinModule("node:fs").existsSync(bundle)) return await import("./cli/main.ts");
  // The default is the shared temporary directory, where another user could plant code. A failure only costs time.
  const { XDG_CACHE_HOME, HOME } = process.env;
  if (XDG_CACHE_HOME || HOME) enableCompileCache(`${XDG_CACHE_HOME || `${HOME}/.cache`}/quorate`);
  return createRequire(bundle)(bundle) as typeof Cli;
}
