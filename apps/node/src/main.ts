#!/usr/bin/env node
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

// The same range as `engines`. Node 22.18 brought type stripping, and 23.8 the Zstandard that backups need.
if (major < 22 || (major === 22 && minor < 18) || (major === 23 && minor < 8)) {
  process.stderr.write(`quorate: Node.js must be 22.18 or later (23.x: 23.8 or later), got ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  if (process.argv[2] === "start") {
    const { listenForSignals } = await import("./start/signals.ts");
    listenForSignals();
    const { letYoungGrow, sizeHeap } = await import("./start/memory/heap.ts");
    await sizeHeap();
    letYoungGrow(false);
  }
  // Imported after the version check: an older Node.js would fail on these modules with a less helpful error.
  await (await import("./cli/main.ts")).main();
}
