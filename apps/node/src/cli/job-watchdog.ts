// A process that kills a job when `quorate lock` cannot, because it was killed, or is suspended past the deadline.
// Each line of its input is the new deadline.

import { createInterface } from "node:readline";
import { Job, type JobIdentity } from "./job.ts";
import { monotonicMs } from "./supervision.ts";

const job = new Job(JSON.parse(process.argv[2] ?? "") as JobIdentity);
// A supervisor that stops all of its processes gives the job time to clean up, during which the deadline still applies.
process.on("SIGTERM", () => undefined);
let timer: NodeJS.Timeout | undefined;
for await (const deadline of createInterface({ input: process.stdin })) {
  clearTimeout(timer);
  timer = setTimeout(() => void job.kill(), Math.max(0, Number(deadline) - monotonicMs()));
}
clearTimeout(timer);
await job.kill();
