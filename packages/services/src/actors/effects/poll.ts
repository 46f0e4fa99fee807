import { getOrInsert } from "@quorate/primitives";
import { requirePermission } from "../../auth/context.ts";
import { type RequiredPermission, type Rights, allRights } from "../../auth/rights.ts";
import { clusterTime } from "../../base/cluster-time.ts";
import { requestDeadline } from "../../base/deadline.ts";
import { instanceOf, instancePrefix } from "../../base/instance-register.ts";
import { randomId } from "../../base/random.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import type { PendingEffect } from "../transitions/tag.ts";
import {
  remainingBackoffMs,
  formatClaim,
  claimableEffects,
  withClaim,
  isCrashSuspect,
  withClaimReleased,
  suspectSuffix,
  workerKeyOf,
} from "./attempts.ts";
import type { EffectContext } from "./context.ts";
import type { ReadyQueue } from "./ready-queues.ts";
import { readEffects, updateEffects } from "./store.ts";
import type { WaitingPoll } from "./waiting-polls.ts";
import { type WorkerLease, renewWorkerLease } from "./worker-lease.ts";

/** A validated request of a worker. */
export interface Poll {
  readonly machine: string;
  readonly types: readonly string[];
  readonly limit: number;
  /** The version of the machine that the worker's handlers are written for. Default: that of this node. */
  readonly version?: number | undefined;
  /** When to stop waiting, on the node's clock. */
  readonly until: number;
  /** Undefined if the worker's claims last until their timeout. */
  readonly lease: WorkerLease | undefined;
  /** The registers of the instances on which the worker has claims, by claim. */
  readonly running: ReadonlyMap<string, string>;
  readonly signal?: AbortSignal | undefined;
}

/** An attempt that a poll has started. */
export interface ClaimedEffect {
  readonly register: string;
  readonly effect: PendingEffect;
}

/** The response to a {@link Poll}. */
export interface PollResult {
  readonly claimed: readonly ClaimedEffect[];
  readonly cancelled: readonly string[];
}

/** A response holds at most about twice this many bytes of input. */
const inputBytesMax = 1024 * 1024;
/** The timeout of one claim, so that a slow register does not delay the other claims of a poll for long. */
const claimMsMax = 2_000;
/** The estimate of the cluster time may have changed by this much since the index timed a backoff. */
const clockMarginMs = 20;

/**
 * A worker needs write permission on some instances of the machine, and sees only those. Execute permission is not enough,
 * because a result calls an internal transition with an input that the worker chooses (R34).
 */
export function workerPermission(machine: string): RequiredPermission {
  return { kind: "some", right: "write", within: instancePrefix(machine) };
}

/**
 * Long-polls for a worker. Resolves when effects have been claimed, a claim of the worker has ended, or the wait times
 * out.
 */
export async function poll(node: EffectContext, request: Poll): Promise<PollResult> {
  const { lease, signal } = request;
  let wake = (): void => {};
  const waiting: WaitingPoll = { running: new Map(request.running), wake: () => wake() };
  const unregister = node.effects.polls.join(waiting);
  const stopListening = node.access.onChange(waiting.wake);
  signal?.addEventListener("abort", waiting.wake);
  try {
    if (lease !== undefined) await releaseUnreportedClaims(node, lease.key, request.running);
    for (;;) {
      const woken = new Promise<void>((resolve) => (wake = resolve));
      if (waiting.failure !== undefined) throw waiting.failure;
      if (signal?.aborted === true) return { claimed: [], cancelled: [] };
      requirePermission(node, "effect poll", workerPermission(request.machine));
      const cancelled = await findEndedClaims(node, waiting.running);
      const hasSuspect = [...waiting.running.keys()].some((claim) => claim.endsWith(suspectSuffix));
      const queues = queuesForPoll(node, request, false);
      const suspects = hasSuspect ? [] : queuesForPoll(node, request, true);
      const started = await claimReadyEffects(node, request, queues, suspects);
      if (started.length > 0) return { claimed: started, cancelled };
      if (cancelled.length > 0 || node.clock.now() >= request.until) {
        if (lease !== undefined && waiting.running.size > 0) await renewWorkerLease(node, lease, requestDeadline(node));
        return { claimed: [], cancelled };
      }
      await waitForReadyEffects(node, [...queues, ...suspects], request.until, woken, waiting.wake);
    }
  } finally {
    unregister();
    stopListening();
    signal?.removeEventListener("abort", waiting.wake);
  }
}

function rightsOf({ access, caller }: EffectContext): Rights | undefined {
  return access.isOff ? allRights : caller.rights;
}

function workerVersionOf({ machines }: EffectContext, { machine, version }: Poll): number {
  return version ?? machines.get(machine)?.version ?? 1;
}

/**
 * Returns the ready queues for a poll. The order starts at a random effect type, so that a poll for a single effect
 * does not always prefer the first.
 */
function queuesForPoll(node: EffectContext, request: Poll, areSuspect: boolean): readonly ReadyQueue[] {
  const { machine, types, limit } = request;
  if (limit === 0) return [];
  const rights = rightsOf(node);
  const first = node.random.uint32() % types.length;
  const rotated = [...types.slice(first), ...types.slice(0, first)];
  return rights === undefined
    ? []
    : node.effects.ready.queuesFor(machine, rotated, { rights, version: workerVersionOf(node, request) }, areSuspect);
}

async function waitForReadyEffects(
  { clock, effects: { ready } }: EffectContext,
  queues: readonly ReadyQueue[],
  until: number,
  woken: Promise<void>,
  wake: () => void,
): Promise<void> {
  const cancelTimer = clock.after(Math.ceil(until - clock.now()), wake);
  for (const queue of queues) {
    queue.waiters.add(wake);
    ready.dispatch(queue);
  }
  await woken;
  cancelTimer();
  for (const queue of queues) queue.waiters.delete(wake);
  // Wake the next poll only after this one has taken its effects, so that the next one gets those that remain.
  clock.defer(() => {
    for (const queue of queues) ready.dispatch(queue);
  });
}

/**
 * Returns the claims that have ended. The index may lag or contain a value that was not chosen, so a quorum read
 * confirms each.
 */
async function findEndedClaims(node: EffectContext, running: ReadonlyMap<string, string>): Promise<string[]> {
  const rights = rightsOf(node);
  const reads = new Map<string, Promise<readonly PendingEffect[]>>();
  const ended: string[] = [];
  const confirmations: Promise<void>[] = [];
  for (const [claim, register] of running) {
    if (rights?.allows("write", register) !== true) ended.push(claim);
    else if (!node.effects.claimsOn(register).includes(claim)) {
      const read = getOrInsert(reads, register, () => readEffects(node, register, requestDeadline(node)));
      confirmations.push(read.then((all) => void (all.some((each) => each.claim === claim) || ended.push(claim))));
    }
  }
  await Promise.all(confirmations);
  return ended;
}

/** Releases the claims that a worker does not report as running: their response was lost, or the worker is stopping. */
async function releaseUnreportedClaims(node: EffectContext, worker: string, running: Poll["running"]): Promise<void> {
  const releases = [...node.effects.claimedBy(worker)].flatMap((register) => {
    const unreported = node.effects
      .claimsOn(register)
      .filter((claim) => workerKeyOf(claim) === worker && !running.has(claim));
    return unreported.length > 0 ? [releaseClaims(node, register, unreported)] : [];
  });
  await Promise.allSettled(releases);
}

function claimDeadline({ clock, requestTimeoutMs }: EffectContext): number {
  return clock.now() + Math.min(claimMsMax, requestTimeoutMs);
}

function releaseClaims(node: EffectContext, register: string, claims: (string | undefined)[]): Promise<unknown> {
  const now = clusterTime(node);
  const update = (effects: readonly PendingEffect[]): PendingEffect[] =>
    effects
      .filter(({ claim, at }) => claim !== undefined && claims.includes(claim) && now < at)
      .map((effect) => withClaimReleased(effect, now));
  return updateEffects(node, register, update, claimDeadline(node));
}

/** Claims ready effects, spread evenly over the instances. Rejects only if no claim succeeded and one failed. */
async function claimReadyEffects(
  node: EffectContext,
  request: Poll,
  queues: readonly ReadyQueue[],
  suspects: readonly ReadyQueue[],
): Promise<ClaimedEffect[]> {
  const { lease, signal } = request;
  const version = workerVersionOf(node, request);
  const [suspect] = node.effects.ready.take(suspects, 1, inputBytesMax);
  const limit = request.limit - (suspect === undefined ? 0 : 1);
  const others = node.effects.ready.take(queues, limit, inputBytesMax);
  const offers = suspect === undefined ? others : [...others, suspect];
  if (offers.length === 0) return [];
  // The lease is renewed first, because a claim without a lease would count as lost.
  if (lease !== undefined) await renewWorkerLease(node, lease, requestDeadline(node));
  const results = await Promise.allSettled(
    offers.map(({ register, type }, index) => {
      const areSuspect = index === others.length;
      const count = areSuspect ? 1 : Math.ceil((limit - index) / others.length);
      const bytes = inputBytesMax / offers.length;
      return claimFromInstance(node, register, { type, version, areSuspect, count, bytes, worker: lease?.key });
    }),
  );
  const claimed = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
  if (signal?.aborted === true) {
    await Promise.allSettled(claimed.map(({ register, effect }) => releaseClaims(node, register, [effect.claim])));
    return [];
  }
  const failure = results.find((result) => result.status === "rejected");
  if (claimed.length === 0 && failure !== undefined) throw failure.reason;
  return claimed;
}

/** How much a poll may claim from one instance. The first effect may exceed `bytes`. */
interface ClaimQuota {
  readonly type: string;
  readonly version: number;
  readonly areSuspect: boolean;
  readonly count: number;
  readonly bytes: number;
  readonly worker: string | undefined;
}

async function claimFromInstance(node: EffectContext, register: string, quota: ClaimQuota): Promise<ClaimedEffect[]> {
  const [now, prefix] = [clusterTime(node), formatClaim(quota.worker, randomId(node.random, 6))];
  const machine = node.machines.get(instanceOf(register).machine);
  const update = (effects: readonly PendingEffect[]): PendingEffect[] => {
    let bytes = 0;
    return claimableEffects(effects)
      .filter((effect) => effect.type === quota.type && isCrashSuspect(effect) === quota.areSuspect)
      .filter((effect) => decodeStamp(effect.code, machine).version <= quota.version)
      .filter((effect) => remainingBackoffMs(effect, now) <= clockMarginMs)
      .slice(0, quota.count)
      .filter(({ input = "" }, index) => (bytes += Buffer.byteLength(input)) <= quota.bytes || index === 0)
      .map((effect, index) => withClaim(effect, `${prefix}${index}${quota.areSuspect ? suspectSuffix : ""}`, now));
  };
  return (await updateEffects(node, register, update, claimDeadline(node))).map((effect) => ({ register, effect }));
}
