#!/usr/bin/env node

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < 26 || (major === 26 && minor < 14)) {
  process.stderr.write(`error: Node.js must be 26.14 or later, got ${process.versions.node}\n`);
  process.exitCode = 1;
} else {
  const { configureHeap } = await import("@quorate/node/memory");
  const { gatewayHeapProfile } = await import("./cli/heap.ts");
  await configureHeap(gatewayHeapProfile);
  const { runProgram } = await import("./cli/program.ts");
  process.exitCode = await runProgram(process.argv.slice(2));
  // Log lines that nobody reads would keep the process alive.
  setTimeout(() => process.exit(), 10_000).unref();
}
