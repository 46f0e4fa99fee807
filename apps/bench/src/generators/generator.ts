import { hangMs, withTimeout } from "@quorate/harness/wait";
import { forkModule, nextMessage } from "../fork.ts";
import { type DriverOptions, OPERATION_TIMEOUT_MS } from "./driver.ts";
import {
  durationMsOf,
  type Keys,
  type Preload,
  type Load,
  type LoadReport,
  type Request,
  type Response,
  type Surge,
  type SurgeReport,
  type Watching,
} from "./load.ts";

/** A process that runs loads, one at a time, over persistent connections. */
export type Generator = Awaited<ReturnType<typeof startGenerator>>;

const SLACK_MS = OPERATION_TIMEOUT_MS + 20_000;
const PRELOAD_IN_FLIGHT_MAX = 512;
const PRELOAD_BYTES_IN_FLIGHT_MAX = 4 * 1024 ** 2;
const PRELOAD_PER_SECOND_MIN = 500;

/** Starts a generator process with these drivers. */
export async function startGenerator(drivers: readonly DriverOptions[]) {
  const worker = forkModule("generators/worker");
  const close = async (): Promise<void> => void (await worker.kill());
  const sendRequest = async (what: string, withinMs: number, request: Request): Promise<Response> => {
    const pendingResponse = nextMessage(worker) as Promise<Response>;
    worker.child.send(request);
    const response = await withTimeout(what, withinMs, pendingResponse);
    if (response.kind === "failed") throw new Error(`${what}: ${response.message}`);
    return response;
  };
  try {
    await sendRequest("a load generator to start", hangMs, { kind: "open", drivers });
  } catch (error) {
    await close();
    throw error;
  }
  return {
    /** Runs a load to completion. Returns one report per interval; see {@link startInterval}. */
    async run(load: Load): Promise<readonly [LoadReport, ...LoadReport[]]> {
      const { warmUpMs, measureMs, lastMs = 0 } = load;
      const withinMs = warmUpMs + measureMs + lastMs + SLACK_MS;
      const response = await sendRequest("the load run", withinMs, { kind: "run", load });
      const [first, ...rest] = response.kind === "done" ? response.reports : [];
      if (first === undefined) throw new Error("the load generator returned no result");
      return [first, ...rest];
    },
    /** Runs a surge to completion. */
    async surge(surge: Surge): Promise<SurgeReport> {
      const response = await sendRequest("the surge", durationMsOf(surge) + SLACK_MS, { kind: "surge", surge });
      if (response.kind !== "surged") throw new Error("the load generator returned no result");
      return response.report;
    },
    /** Writes every key once, by default with a put. */
    async preload(keys: Keys, valueBytes: number, what: Preload["what"] = "put") {
      const inFlight = Math.min(PRELOAD_IN_FLIGHT_MAX, Math.ceil(PRELOAD_BYTES_IN_FLIGHT_MAX / valueBytes));
      const withinMs = 2 * hangMs + (1_000 * keys.count) / PRELOAD_PER_SECOND_MIN;
      const preload = { what, keys, valueBytes, inFlight, withinMs };
      await sendRequest("the key preload", withinMs + SLACK_MS, { kind: "fill", preload });
    },
    /** Replaces the current watchers. While there are any, `run` appends a report of the events that they received. */
    async watch(watching: Watching) {
      await sendRequest("the watchers", watching.withinMs + SLACK_MS, { kind: "watch", watching });
    },
    /** Starts a new measurement interval in the running load. */
    startInterval: () => void worker.child.send({ kind: "mark" } satisfies Request),
    /** Ends the running load. */
    stop: () => void worker.child.send({ kind: "stop" } satisfies Request),
    close,
    [Symbol.asyncDispose]: close,
  };
}
