import { Socket } from "node:net";
import { parentPort, workerData } from "node:worker_threads";

// A worker thread that kills this process when the node dies, which closes the pipe; machine code in an endless loop
// would otherwise outlive the node. The node sends "?" to ask which job is running, and "!" to ask where a load is stuck.
const progress = workerData as Int32Array;
const pipe = new Socket({ fd: 4 });
pipe.on("error", () => undefined);
pipe.on("close", kill);
// If this thread fails, the main thread may be too busy to notice.
process.on("exit", kill);
pipe.on("data", (request: Buffer) => {
  if (!request.includes("!")) return void pipe.write(`${Atomics.load(progress, 0)}\n`);
  // Node.js can be built without the inspector. The node's request then times out.
  import("./main-thread-position.ts")
    .then(({ locateMainThread }) => locateMainThread((position = "") => pipe.write(`${position}\n`)))
    .catch(() => undefined);
});
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread's port has no origin
parentPort?.postMessage("running");

function kill(): void {
  process.kill(process.pid, "SIGKILL");
}
