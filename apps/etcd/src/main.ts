#!/usr/bin/env node

if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`error: Node.js must be 26 or later, got ${process.versions.node}\n`);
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
