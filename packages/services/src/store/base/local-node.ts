import { ignoreExpected } from "@quorate/primitives";
import { type Clock, OperationError, type Random, type Replica } from "@quorate/replica";
import type { BaseContext, Logger } from "./context.ts";
import { DeadlineTimer } from "./deadline-timer.ts";
import { ServiceError } from "./error.ts";

/** The settings that all layers share. */
export interface NodeOptions {
  /** The name of the node. */
  readonly name: string;
  readonly clock: Clock;
  /** The source of tokens and peer keys, which must be cryptographically secure in production. */
  readonly random: Random;
  readonly log: Logger;
  /** The maximum duration of one operation. Default: 5 s. */
  readonly requestTimeoutMs?: number;
}

/** What all layers are built on. They exist before the replica, because `openReplica` needs their callbacks. */
export interface LocalNode {
  readonly base: BaseContext;
  /** Returns the replica; undefined until it is attached. */
  readonly attached: () => Replica | undefined;
  readonly attach: (replica: Replica) => void;
}

/** Creates a node without a replica. */
export function createLocalNode({ name, clock, random, log, requestTimeoutMs = 5_000 }: NodeOptions): LocalNode {
  let attached: Replica | undefined;
  let cause: Parameters<BaseContext["explainNotReady"]>[0];
  const replica = (): Replica => {
    if (attached !== undefined) return attached;
    throw new ServiceError("NOT_READY", cause?.message ?? `${name} is starting`, cause?.metadata);
  };
  const explainNotReady = (given: typeof cause): void => void (cause = given);
  const ignoreOperationError = ignoreExpected([OperationError, ServiceError], (err) =>
    log.error({ err }, "ignored an unexpected error"),
  );
  const deadlines = new DeadlineTimer(clock);
  return {
    base: { name, clock, random, log, replica, explainNotReady, ignoreOperationError, requestTimeoutMs, deadlines },
    attached: () => attached,
    attach: (opened) => void (attached = opened),
  };
}
