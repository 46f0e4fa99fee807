import type { EffectLimit } from "@quorate/machine";
import type { Services } from "@quorate/services";
import {
  type Tag,
  freePermits,
  limiterRegister,
  machinePrefix,
  nextExpiry,
  parseActiveWork,
} from "@quorate/services/internal";
import type { TestNode } from "./node.ts";
import type { Timeline } from "./timeline.ts";

/** Selects the work to wait for. */
export interface WorkFilter {
  /** The Unix time by which an alarm counts as due. */
  readonly dueAtMs: number;
  /** Whether effects that wait for a retry or their limit, or whose handler is running, count too. */
  readonly includesRetries: boolean;
  /** Whether a worker has a handler for this effect type. Other effects cannot finish, and do not count. */
  readonly isHandled: (machine: string, type: string) => boolean;
  readonly isRunning: (effectId: string) => boolean;
  /** Returns the part of an instance's work that counts. */
  readonly select: (register: string, tag: Tag) => Tag;
}

const readMs = 1_000;

/** Describes one alarm, message or effect that is still pending; undefined if there is none. */
export async function findPendingWork(
  time: Timeline,
  nodes: readonly TestNode[],
  filter: WorkFilter,
): Promise<string | undefined> {
  const reader = nodes.map(({ running }) => running?.services).find((services) => services?.health.isServing);
  for (const node of nodes) {
    for (const [register, tag] of node.tags) {
      const local = describePendingWork(register, filter.select(register, parseActiveWork(tag)), filter, node);
      if (local === undefined) continue;
      // One store may be out of date, so a quorum decides.
      const read = reader && (await readTag(time, reader, register));
      const found =
        read === undefined
          ? `${local}, and the cluster has no quorum`
          : describePendingWork(register, filter.select(register, read), filter, node);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** Whether a node is in the middle of a transaction, whose writes to the locked keys are not in the stores yet. */
export function isCommitting({ running }: TestNode): boolean {
  const { held = 0, pendingOperations = 0 } = running?.services.replica().status() ?? {};
  return held > 0 && pendingOperations > 0;
}

/**
 * Reads an instance's metadata tag, which lists its pending work, from a quorum. Resolves with undefined if the read
 * fails. It needs its own timer, because the node may crash meanwhile.
 */
function readTag(time: Timeline, { replica, clock }: Services, register: string): Promise<Tag | undefined> {
  return new Promise((resolve) => {
    const cancel = time.afterElapsed(readMs, () => resolve(undefined));
    void replica()
      .read(register, clock.now() + readMs)
      .then(
        (current) => resolve(parseActiveWork(current?.tag)),
        () => resolve(undefined),
      )
      .finally(cancel);
  });
}

function describePendingWork(
  register: string,
  { alarms = {}, outbox = [], effects = [] }: Tag,
  filter: WorkFilter,
  node: TestNode,
): string | undefined {
  const instance = register.slice(machinePrefix.length);
  const [message] = outbox;
  if (message !== undefined) {
    return `${instance} has an undelivered message "${message.transition}" for ${message.machine}/${message.id}`;
  }
  const alarm = Object.entries(alarms).find(([, { at }]) => at <= filter.dueAtMs);
  if (alarm !== undefined) return `${instance} has a due alarm "${alarm[0]}"`;
  const machine = instance.slice(0, instance.indexOf("/"));
  const effect = effects.find(({ id, type, queue, at, claim, limit, startTimeoutMs = Infinity }, index) => {
    if (claim === undefined && at + startTimeoutMs <= filter.dueAtMs) return true;
    const isQueued = queue !== undefined && effects.slice(0, index).some((other) => other.queue === queue);
    if (isQueued || !filter.isHandled(machine, type)) return false;
    const limiter = limit && limiterOf(node, register, type, limit);
    const isLimited = limit !== undefined && limiter !== undefined && freePermits(limiter, limit, filter.dueAtMs) <= 0;
    return filter.includesRetries || (claim === undefined ? at <= filter.dueAtMs && !isLimited : !filter.isRunning(id));
  });
  if (effect === undefined) return undefined;
  const error = effect.error === undefined ? "" : `, last error: ${effect.error}`;
  return `${instance} has an unfinished effect "${effect.name}" (attempt ${effect.attempt}${error})`;
}

/** The Unix times at which the work in a node's store is due. */
export function* dueTimes(node: TestNode, now: number): Generator<number> {
  for (const [register, tag] of node.tags) {
    const { alarms = {}, outbox = [], effects = [] } = parseActiveWork(tag);
    for (const { at } of [...Object.values(alarms), ...outbox, ...effects]) yield at;
    for (const { type, at, claim, limit, startTimeoutMs } of effects) {
      if (claim === undefined && startTimeoutMs !== undefined) yield at + startTimeoutMs;
      const limiter = limit && limiterOf(node, register, type, limit);
      if (limiter !== undefined) yield nextExpiry(limiter, now);
    }
  }
}

function limiterOf({ running }: TestNode, register: string, type: string, limit: EffectLimit) {
  const [, machine = ""] = register.split("/");
  return running?.services.effects.limiters.get(limiterRegister(machine, type, limit));
}
