import { parentPort } from "node:worker_threads";
import { runMany } from "@quorate/simulator";

// One thread of `npm run simulate`: receives ranges of seeds [from, to) and responds with their summary.

// Rejected operations create many errors whose stack traces are never read.
Error.stackTraceLimit = 0;

parentPort?.on("message", ([from, to]: readonly [number, number]) => {
  runMany(from, to).then(
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
    (summary) => parentPort?.postMessage(summary),
    (error: unknown) => {
      // A rejection is a defect of the simulator, and ends the command.
      queueMicrotask(() => {
        throw error;
      });
    },
  );
});
