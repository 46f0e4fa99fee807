import { type BackupEntry, type CallOptions, type Client, QuorateError } from "@quorate/client";
import { type Transport, connectWith } from "@quorate/client/local";
import { Owner, type Simulation, type Stream } from "@quorate/simulator/services";
import type { ClientNetwork } from "@quorate/testing/internal";
import { readSnapshot } from "../actors/operations.ts";
import { slowdownFactor } from "./dimensions.ts";
import { runInProcess } from "./globals.ts";
import type { History } from "./history.ts";
import type { Plan } from "./plan.ts";

/** What the workloads of a run share. */
export interface Context {
  readonly plan: Plan;
  readonly simulation: Simulation;
  readonly history: History;
  /** Whether the workloads must stop starting new calls. */
  readonly isOver: () => boolean;
  /** Counts an event for the summary, which shows what the seeds have exercised. */
  readonly count: (event: string) => void;
  /** Reports a violated invariant, with its rule in docs/internals/rules.md. */
  readonly report: (invariant: string, rule: string, detail: string) => void;
}

/** The default timeout of a call. It allows the client to retry on another node. */
export const longTimeoutMs = 3_000;

/** A simulated program that uses the real client. */
export class ClientProcess extends Owner {
  readonly endpoints: readonly string[];
  readonly transport: Transport;
  client: Client;
  /** The total time for which the process has been frozen. */
  frozenMs = 0;
  /** The number of `Lease.Grant` attempts that the process has sent. */
  grants = 0;
  readonly #discovery: boolean;
  readonly #slowdown: number;

  /** Without `discovery`, the client stays with its endpoints, whatever their roles. */
  constructor(name: string, network: ClientNetwork, endpoints: readonly string[], discovery = true, slowdown = 1) {
    super(name);
    this.#discovery = discovery;
    this.#slowdown = slowdown;
    this.endpoints = endpoints;
    this.transport = network.transportOf(this, (path) => path.endsWith("Lease/Grant") && this.grants++);
    this.client = this.#connect();
  }

  /** Runs a task in this process. */
  spawn<Result>(task: () => Result): Result {
    return runInProcess(this, task);
  }

  /** Closes the client, which abandons its calls, locks and leases, and creates a new one. */
  reconnect(): void {
    const old = this.client;
    this.client = this.#connect();
    this.spawn(() => old.close());
  }

  #connect(): Client {
    return connectWith(
      { ...this.transport, allowEtcdKeys: true },
      {
        endpoints: this.endpoints,
        discovery: this.#discovery,
        timeoutMs: longTimeoutMs * this.#slowdown,
      },
    ).client;
  }
}

/** Returns a random timeout and cancellation signal for one call. */
export function randomCallOptions(
  { plan, simulation }: Context,
  stream: Stream,
  process: Owner,
): CallOptions & { timeoutMs: number } {
  const isShort = stream.chance(plan.shortTimeouts);
  const timeoutMs = isShort ? stream.between(1, plan.shortTimeoutMsMax) : longTimeoutMs * slowdownFactor(plan);
  if (!stream.chance(plan.cancellations)) return { timeoutMs };
  const controller = new AbortController();
  const abort = (): void => runInProcess(process, () => controller.abort());
  simulation.time.after(stream.between(0, plan.shortTimeoutMsMax), abort, process);
  return { timeoutMs, signal: controller.signal };
}

/** The error reasons that faults and contention can cause. Any other is a defect in the product or the workload. */
const expectedReasons: ReadonlySet<string> = new Set([
  "BALLOT_CONFLICT",
  "CANCELLED",
  "CLIENT_CLOSED",
  "DEADLINE",
  "DRAINING",
  "LEASE_LOST",
  "LEASE_NOT_FOUND",
  "LOCKED",
  "LOG_TRIMMED",
  "NOT_A_MEMBER",
  "NOT_READY",
  "NO_QUORUM",
  "OUTCOME_UNKNOWN",
  "OVERLOADED",
  "RANGE_CHANGED",
  "STALE_EPOCH",
  "UNAVAILABLE",
  "UNREACHABLE",
]);

/** Returns the outcome of a failed call, and reports a violation if the error is not one that faults explain. */
export function classifyFailure({ plan, report, count }: Context, error: unknown): "not-applied" | "unknown" {
  const isExpected = (reason: string): boolean =>
    expectedReasons.has(reason) || (reason === "MACHINE_OUTDATED" && plan.deployment !== undefined);
  if (!(error instanceof QuorateError) || !isExpected(error.reason)) {
    const detail = error instanceof QuorateError ? `${error.reason}: ${error.message}` : String((error as Error).stack);
    report("calls fail only for documented reasons", "R16", detail);
    return "unknown";
  }
  count(`error ${error.reason}`);
  return error.outcome === "not-applied" ? "not-applied" : "unknown";
}

/** Reads all registers in one snapshot. Resolves with undefined if a fault prevents it. */
export function takeBackup(context: Context, { client }: ClientProcess): Promise<readonly BackupEntry[] | undefined> {
  return readSnapshot(client).catch((error: unknown) => {
    // A backup fails if a member whose snapshot it reads crashes.
    if (!(error instanceof QuorateError && error.reason === "MEMBER_UNREACHABLE")) classifyFailure(context, error);
    return undefined;
  });
}
