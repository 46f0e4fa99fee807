import { messageOf } from "@quorate/primitives";
import { clusterTime, latestClusterTime } from "../../store/base/cluster-time.ts";
import { checkCountdownLimit } from "../../store/leases/countdown-limit.ts";
import { workerKeyOf } from "../transitions/tag.ts";
import type { EffectContext } from "./context.ts";
import { type LimiterEvents, type PermitRequest, freePermits, limiterChange, limiterCommand } from "./limiter.ts";
import { isWorkerAlive } from "./worker-lease.ts";

// Acquires and releases the permits of limited effects (R36).

/** This many limiters may exist at any time, so that the leases of clients cannot stop limited effects. */
const guaranteedLimiters = 1_024;

/** Whether a limiter exists or may be created. Limiters must not use the memory that is reserved for leases. */
export function hasMemoryForLimiter(node: EffectContext, register: string): boolean {
  if (node.effects.limiters.size < guaranteedLimiters) return true;
  try {
    if (!node.leaseExpiry.tracks(register)) checkCountdownLimit(node);
    return true;
  } catch (error) {
    node.failureLog.error({ cause: messageOf(error) }, "effects with a new limit key wait for memory");
    return false;
  }
}

/** Requests permits from a limiter, and releases those of lost workers. Resolves with the claims that got one. */
export async function acquirePermits(
  node: EffectContext,
  register: string,
  requested: readonly PermitRequest[],
  renewLease: () => Promise<void>,
  nextDeadline: () => number,
): Promise<ReadonlySet<string>> {
  const { limiters } = node.effects;
  const isExhausted = (): boolean =>
    requested.every((each) => freePermits(limiters.get(register), each, clusterTime(node)) <= 0);
  // A read is enough to confirm that the limiter is exhausted, whereas a denied request is a write.
  if (isExhausted()) await readLimiter(node, register, nextDeadline());
  const ended = await findLostPermits(node, register, nextDeadline());
  if (ended.length === 0 && isExhausted()) return new Set();
  await renewLease();
  return new Set(await changeLimiter(node, register, { ended, requested }, nextDeadline()));
}

/** Records events in a limiter. Never rejects: the permits then last until a later poll, or until they expire. */
export async function reportToLimiter(
  node: EffectContext,
  register: string,
  events: LimiterEvents,
  deadline: number,
): Promise<void> {
  if (Object.values(events).every((claims: readonly unknown[]) => claims.length === 0)) return;
  await changeLimiter(node, register, events, deadline).catch(node.ignoreOperationError);
}

/** Releases the permit of an attempt whose worker has reported a result. `register` is its limiter, if that is known. */
export async function releasePermit(
  node: EffectContext,
  claim: string,
  register: string | undefined,
  deadline: number,
): Promise<void> {
  const { limiters } = node.effects;
  const hasPermit = (each: string): boolean => limiters.get(each).permits.some((permit) => permit.claim === claim);
  const limiter = register ?? limiters.heldBy(workerKeyOf(claim) ?? claim).find(hasPermit);
  if (limiter !== undefined) await reportToLimiter(node, limiter, { ended: [claim] }, deadline);
}

/** What a poll reports of its worker's claims. */
export interface RunningClaims {
  /** The registers of the instances on which the worker has claims, by claim. */
  readonly running: ReadonlyMap<string, string>;
  /** The claims in `running` whose handlers have not started yet. */
  readonly preparing?: ReadonlySet<string>;
  /** Increases with each poll of the worker; 0 if the worker does not number its polls. */
  readonly sequence: number;
}

/** Updates a worker's permits from its poll: claims in `running` have started unless `preparing`, and others have ended. */
export async function reconcilePermits(
  node: EffectContext,
  worker: string,
  { running, preparing, sequence }: RunningClaims,
  deadline: number,
): Promise<void> {
  const { limiters } = node.effects;
  const reports = limiters.heldBy(worker).map((register) => {
    const [started, ended]: [string[], string[]] = [[], []];
    for (const { claim, poll, perMs } of limiters.get(register).permits) {
      // A delayed poll knows nothing of the claims that later polls have received.
      if (workerKeyOf(claim) !== worker || (sequence !== 0 && poll >= sequence)) continue;
      if (!running.has(claim)) ended.push(claim);
      else if (perMs !== undefined && preparing?.has(claim) !== true) started.push(claim);
    }
    return reportToLimiter(node, register, { started, ended }, deadline);
  });
  await Promise.all(reports);
}

/** Returns the claims of the permits whose worker's lease has expired. */
async function findLostPermits(node: EffectContext, register: string, deadline: number): Promise<string[]> {
  const byWorker = Map.groupBy(node.effects.limiters.get(register).permits, ({ claim }) => workerKeyOf(claim));
  const lost = [...byWorker].map(async ([worker, permits]) =>
    worker === undefined || (await isWorkerAlive(node, worker, deadline)) ? [] : permits.map(({ claim }) => claim),
  );
  return (await Promise.all(lost)).flat();
}

async function changeLimiter(
  node: EffectContext,
  register: string,
  events: LimiterEvents,
  deadline: number,
): Promise<readonly string[]> {
  const update = { ...events, now: clusterTime(node), nowAtMost: latestClusterTime(node) };
  const before = node.effects.limiters.get(register);
  const { output } = await node.replica().change(register, limiterChange(update), deadline, limiterCommand(update));
  // The local store lags, and its outdated content would prompt the same update again.
  if (node.effects.limiters.get(register) === before)
    await readLimiter(node, register, deadline).catch(node.ignoreOperationError);
  return output;
}

async function readLimiter(node: EffectContext, register: string, deadline: number): Promise<void> {
  const { limiters } = node.effects;
  const before = limiters.get(register);
  const current = await node.replica().read(register, deadline);
  // A write that the store has reported meanwhile may be newer.
  if (limiters.get(register) === before) limiters.stored(register, current);
}
