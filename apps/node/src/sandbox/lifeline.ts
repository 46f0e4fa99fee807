import { Socket } from "node:net";
import { workerData } from "node:worker_threads";

// A thread beside the code of machines: that may loop for ever, and would outlive a node that was killed. The pipe ends
// with the node. Whatever comes through it asks which job keeps the other thread busy.
const progress = workerData as Int32Array;
const pipe = new Socket({ fd: 4 });
pipe.on("error", () => undefined);
pipe.on("close", () => process.kill(process.pid, "SIGKILL"));
pipe.on("data", () => pipe.write(`${Atomics.load(progress, 0)}\n`));
