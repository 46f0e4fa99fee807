#!/usr/bin/env node
import type * as Cli from "./cli/main.ts";

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

// This is the same range as `engines`. Node.js 22.18 added type stripping, and 23.8 added Zstandard, which backups
// need.
if (major < 22 || (major === 22 && minor < 18) || (major === 23 && minor < 8)) {
  process.stderr.write(`quorate: Node.js must be 22.18 or later (23.x: 23.8 or later), got ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  // Imported after the version check: an older Node.js would fail on these modules with a less helpful error.
  const { main } = await (["start", "dev"].includes(process.argv[2] ?? "") ? loadForNode() : loadForClient());
  await main();
}

async function loadForNode(): Promise<typeof Cli> {
  const { listenForSignals } = await import("./start/signals.ts");
  listenForSignals();
  const { setYoungGenerationGrowth, configureHeapSize } = await import("./start/memory/heap.ts");
  await configureHeapSize();
  setYoungGenerationGrowth(false);
  return await import("./cli/main.ts");
}

/** Prefers the output of bundle.config.ts, which starts faster. It is missing if the program runs from source. */
async function loadForClient(): Promise<typeof Cli> {
  const { loadBundle } = await import("./load-bundle.ts");
  const bundled = loadBundle(`${import.meta.dirname}/cli/bundle.cjs`, process.argv[2] ?? "") as typeof Cli | undefined;
  return bundled ?? (await import("./cli/main.ts"));
}
