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
  // Imported only now: an older Node may fail to load the rest, with less clear words.
  const [verb] = process.argv.slice(2);
  const isDone =
    verb === "get" &&
    (await (await import("./cli/commands/quick-get.ts")).quickGet(process.argv.slice(2), process.env));
  if (!isDone) await (await import("./cli/main.ts")).main();
}
