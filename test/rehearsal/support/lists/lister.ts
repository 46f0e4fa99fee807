import { parentPort, workerData } from "node:worker_threads";
import { connect } from "@quorate/client";

// A thread that lists a range again and again, so that decoding the pages does not delay the writers' clients.

export interface ListerOptions {
  readonly endpoint: string;
  readonly prefix: string;
}

/** Asks for continuous lists. The thread answers with a {@link ListerReport} for each. */
export interface ListerRequest {
  readonly snapshot: boolean;
  readonly forMs: number;
}

export type ListerReport = readonly { readonly durationMs: number; readonly total: number }[];

const { endpoint, prefix } = workerData as ListerOptions;
const client = connect({ endpoints: [endpoint], discovery: false });
const decoder = new TextDecoder();

async function listFor({ snapshot, forMs }: ListerRequest): Promise<ListerReport> {
  const report: ListerReport[number][] = [];
  for (const endMs = performance.now() + forMs; performance.now() < endMs;) {
    const startMs = performance.now();
    let total = 0;
    for await (const { value } of client.list({ prefix, snapshot })) total += Number(decoder.decode(value));
    report.push({ durationMs: performance.now() - startMs, total });
  }
  return report;
}

parentPort?.on("message", (request: ListerRequest) => {
  // A failure ends the thread, which its owner sees.
  void listFor(request).then((report) => parentPort?.postMessage(report, []));
});
