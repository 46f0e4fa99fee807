import { parentPort } from "node:worker_threads";
import { runSeeds } from "../../test/simulation/summary.ts";
import type { Range } from "./state.ts";

// One thread of `npm run simulate -- --clients`: receives ranges of seeds and responds with their summary.

parentPort?.on("message", ([from, to]: Range) => {
  // A rejection is a defect of the simulation, and ends the command.
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  void runSeeds(from, to).then((summary) => parentPort?.postMessage(summary));
});
