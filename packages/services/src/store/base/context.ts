import { type Feature, supports } from "@quorate/membership";
import { type DeadlineTimer, timeoutOf } from "@quorate/primitives";
import type { Clock, LocalIndex, Random, Replica, ReplicaStatus } from "@quorate/replica";
import { ServiceError } from "./error.ts";

/** One log level: a message, optionally preceded by structured fields. */
export interface LogMethod {
  (message: string): void;
  (fields: object, message: string): void;
}

/** The log of a node. A pino logger satisfies this interface. */
export type Logger = Readonly<Record<"debug" | "info" | "warn" | "error", LogMethod>>;

/** The dependencies that all services share. Each service extends this interface with its own. */
export interface BaseContext {
  /** The name of this node. */
  readonly name: string;
  /** Returns the replica. Throws NOT_READY until the store is open. */
  readonly replica: () => Replica;
  /** Sets the cause that NOT_READY reports until the store is open. Undefined means an ordinary start. */
  readonly explainNotReady: (cause: { message: string; metadata: Record<string, string> } | undefined) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** The rejection handler for work that may fail, as without a quorum. It logs any other error, such as a failed assertion. */
  readonly ignoreOperationError: (error: unknown) => undefined;
  readonly deadlines: DeadlineTimer;
  /** The maximum duration of one operation. */
  readonly requestTimeoutMs: number;
}

/** The maximum length of a key or of a machine instance id, in UTF-8 bytes. */
export const keyBytesMax = 1024;

/** The cluster id and configuration of a replica. Its whole status is too costly to build for every request. */
export function clusterOf(replica: Replica): Pick<ReplicaStatus, "cluster" | "configuration"> {
  return replica.internal.membership();
}

/** Whether the format level in this node's configuration allows a feature (R26). */
export function clusterSupports({ replica }: Pick<BaseContext, "replica">, feature: Feature): boolean {
  return supports(clusterOf(replica()).configuration, feature);
}

/**
 * How long after its deadline a request that still has no result is failed. The replica responds by the deadline, so a
 * later response means that something is broken.
 */
export const graceMs = 1_000;
/** On a slow network, resolving the outcome of a transaction that timed out takes up to this many phases more. */
export const gracePhases = 12;

/** The typical latency of a Paxos phase on this node; 0 until the store is open. */
export function phaseLatencyMs({ replica }: Pick<BaseContext, "replica">): number {
  try {
    return replica().relay.phaseMs;
  } catch (error) {
    if (error instanceof ServiceError && error.reason === "NOT_READY") return 0;
    throw error;
  }
}

/** The deadline of a request: the earlier of the node's limit and the client's timeout `callerMs`. */
export function deadlineOf(clock: Clock, limitMs: number, callerMs: number): number {
  return clock.now() + timeoutOf(limitMs, callerMs);
}

/** The deadline of an operation that starts now and gets the full request timeout. */
export function requestDeadline({ clock, requestTimeoutMs }: BaseContext): number {
  return clock.now() + requestTimeoutMs;
}

/** The error for an operation that has no result well after its deadline. */
export function deadlineExceededError(): ServiceError {
  return new ServiceError("OUTCOME_UNKNOWN", "the operation did not complete before its deadline", {}, "unknown");
}

/** The entries that a scan of the index reads at a time. */
export const pageEntriesMax = 128;

/** Returns the index of pending work in this node's store (R46), or undefined until the store is open. */
export type IndexSource = () => LocalIndex | undefined;

/** Returns the index of pending work in this node's store. Throws NOT_READY until the store is open. */
export function localIndex({ replica }: Pick<BaseContext, "replica">): LocalIndex {
  return replica().index;
}

/** Waits for a read of the local index. Rejects with NOT_READY at the deadline, because the disk may be hung. */
export function awaitLocalRead<Result>(node: BaseContext, read: Promise<Result>, deadline: number): Promise<Result> {
  const toError = () => new ServiceError("NOT_READY", `${node.name} timed out reading its store; use another node`);
  return node.deadlines.within(deadline, read, toError);
}
