// One process of the service that `autopilot-scaling.e2e.test.ts` scales. It writes through its embedded node, reports
// each result on stdout, and leaves the cluster on SIGTERM.
import { setTimeout as sleep } from "node:timers/promises";
import { type OpenOptions, open } from "@quorate/node";

const options = JSON.parse(process.env["OPTIONS"] ?? "") as OpenOptions;
const node = await open({ ...options, logLevel: "info" });
const stopping = new AbortController();
process.once("SIGTERM", () => stopping.abort());
for (let number = 1; !stopping.signal.aborted; number++) {
  const key = `written/${node.name}/${number}`;
  // With an idempotency key, the client retries a write that outlasts the request timeout on a busy machine.
  const result = await node.put(key, "", { idempotencyKey: key }).then(
    () => `written ${key}`,
    (error: unknown) => `failed ${key}: ${String(error)}`,
  );
  console.log(result);
  await sleep(100);
}
await node.close({ leave: true });
