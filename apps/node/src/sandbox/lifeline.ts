import { Socket } from "node:net";
import { workerData } from "node:worker_threads";

// A worker thread that kills this process when the node dies, which closes the pipe; machine code in an endless loop
// would otherwise outlive the node. Any data on the pipe asks which job is running.
const progress = workerData as Int32Array;
const pipe = new Socket({ fd: 4 });
pipe.on("error", () => undefined);
pipe.on("close", () => process.kill(process.pid, "SIGKILL"));
pipe.on("data", () => pipe.write(`${Atomics.load(progress, 0)}\n`));
