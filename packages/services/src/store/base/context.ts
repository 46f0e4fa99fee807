import { type Feature, supports } from "@quorate/membership";
import type { Clock, Random, Replica, ReplicaStatus } from "@quorate/replica";
import type { DeadlineTimer } from "./deadline-timer.ts";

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
