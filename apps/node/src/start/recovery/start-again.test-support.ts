import { readFileSync } from "node:fs";
import { pino } from "pino";
import { MachineProcess } from "../../sandbox/machine-process.ts";
import { emptyImage } from "../../sandbox/code-image.ts";
import { restartProcess } from "../daemon.ts";

// This script starts two machine processes, re-executes itself, and prints the number of its child processes before and
// after.

const before = process.env["STARTED_BEFORE"];
const started = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").split(" ").filter(Boolean);

if (before === undefined) {
  const log = pino({ level: "silent" });
  const children = [1, 2].map(() => new MachineProcess({ files: [], timeoutMs: 60_000, sources: emptyImage, log }));
  await Promise.all(children.map(({ loaded }) => loaded));
  process.env["STARTED_BEFORE"] = String(children.length);
  await restartProcess({ close: () => Promise.resolve() }, log);
} else {
  console.log(`${before}, then ${started.length}`);
}
