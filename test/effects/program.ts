import { once } from "node:events";
import { connect } from "@quorate/client";

// A worker process for process.e2e.test.ts. It closes its worker on SIGTERM, and must then exit by itself.

const [options = "", ttlMs] = process.argv.slice(2);
const client = connect(JSON.parse(options) as Parameters<typeof connect>[0]);
const worker = client.work(
  "task",
  {
    echo: (input) => input,
    wait(_input, { signal }) {
      console.log("waiting");
      return once(signal, "abort").then(() => signal.throwIfAborted());
    },
    async block(ms: number, { attempt }) {
      if (attempt === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
      await new Promise((resolve) => setTimeout(resolve, 100));
      return "unblocked";
    },
  },
  { ttlMs: Number(ttlMs), onError: (error) => console.log(String(error)) },
);
process.once("SIGTERM", () => void worker.close().then(() => console.log("closed")));
console.log("started");
