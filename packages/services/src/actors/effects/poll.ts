import { requirePermission } from "../../store/auth/context.ts";
import { type RequiredPermission, type Rights, allRights } from "../../store/auth/rights.ts";
import { phaseLatencyMs, requestDeadline } from "../../store/base/context.ts";
import { withUnknownOutcome } from "../../store/base/error.ts";
import { instancePrefix } from "../../store/base/instance-register.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import { type PendingEffect, workerKeyOf } from "../transitions/tag.ts";
import { type ClaimedEffect, suspectSuffix } from "./attempts.ts";
import { claimOffers, inputBytesMax, releaseClaims, releaseUnsent } from "./claims.ts";
import type { EffectContext } from "./context.ts";
import type { LocalWorker, Receiver, WorkerLease } from "./local-workers.ts";
import { type RunningClaims, reconcilePermits } from "./permits.ts";
import type { ReadyQueue } from "./ready-queues.ts";
import { admitAndReadEffects } from "./store.ts";
import type { WaitingPoll } from "./waiting-polls.ts";
import { renewWorkerLease } from "./worker-lease.ts";

/** A validated request of a worker. */
export interface Poll extends RunningClaims {
  readonly machine: string;
  readonly types: readonly string[];
  readonly limit: number;
  /** The version of the machine that the worker's handlers are written for. Default: that of this node. */
  readonly version?: number | undefined;
  /** When to stop waiting, on the node's clock. */
  readonly until: number;
  /** Undefined if the worker's claims last until their timeout. */
  readonly lease: WorkerLease | undefined;
  /** The claims in `running` whose handlers have finished, so that there is nothing to cancel. */
  readonly finished?: ReadonlySet<string>;
  readonly signal?: AbortSignal | undefined;
  /** Whether the caller has disconnected. */
  readonly isClosed?: () => boolean;
}

/** The response to a {@link Poll}. */
export interface PollResult {
  readonly claimed: readonly ClaimedEffect[];
  readonly cancelled: readonly string[];
}

/**
 * A worker needs write permission on some instances of the machine, and sees only those. Execute permission is not enough,
 * because a result calls an internal transition with an input that the worker chooses (R34).
 */
export function workerPermission(machine: string): RequiredPermission {
  return { kind: "some", right: "write", within: instancePrefix(machine) };
}

/** Whether a poll has begun to claim or release effects, after which it must not fail as not applied (R16). */
interface Progress {
  mayHaveWritten: boolean;
}

const busyWindowMsMin = 250;
/** The prepare and accept phases of the write that creates the next effect, and one to spare. */
const busyWindowPhases = 3;

/** How long the node waits for the next poll of a busy worker, and how long its short poll waits for the next effect. */
export function busyWindowMs(node: EffectContext): number {
  return Math.max(busyWindowMsMin, Math.ceil(busyWindowPhases * phaseLatencyMs(node)));
}

/**
 * Long-polls for a worker. Resolves when effects have been claimed, a claim of the worker has ended, or the wait times
 * out.
 */
export async function poll(node: EffectContext, request: Poll): Promise<PollResult> {
  const { lease, signal, running, finished } = request;
  const { polls, workers } = node.effects;
  // The worker has abandoned a poll that arrives after a later one, and its `running` is outdated.
  if (lease !== undefined && workers.isSuperseded(lease.key, request.sequence)) return { claimed: [], cancelled: [] };
  let wake = (): void => {};
  const waiting: WaitingPoll = {
    running: new Map([...running].filter(([claim]) => finished?.has(claim) !== true)),
    wake: () => wake(),
  };
  const unregister = polls.join(waiting);
  const stopListening = node.access.onChange(waiting.wake);
  signal?.addEventListener("abort", waiting.wake);
  const release: Receiver["release"] = (register, claim) => void releaseClaims(node, register, [claim]);
  const receiver = lease && {
    machine: request.machine,
    lease,
    sequence: request.sequence,
    wake: waiting.wake,
    release,
  };
  const worker = receiver && workers.attach(receiver);
  // A poll that the worker has abandoned may still be running when its next one arrives.
  const ownWorker = (): LocalWorker | undefined => (worker?.receiver === receiver ? worker : undefined);
  let claimed: readonly ClaimedEffect[] = [];
  const progress: Progress = { mayHaveWritten: false };
  try {
    if (worker !== undefined) await releaseUnreportedClaims(node, worker, request, progress);
    for (let hasLoaded = false; ;) {
      const woken = new Promise<void>((resolve) => (wake = resolve));
      if (waiting.failure !== undefined) throw waiting.failure;
      if (isAbandoned(request, ownWorker())) return { claimed: [], cancelled: [] };
      requirePermission(node, "effect poll", workerPermission(request.machine));
      const cancelled = await findEndedClaims(node, waiting.running);
      const hasSuspect = [...waiting.running.keys()].some((claim) => claim.endsWith(suspectSuffix));
      const queues = queuesForPoll(node, request, false);
      const suspects = hasSuspect ? [] : queuesForPoll(node, request, true);
      const loading: Promise<unknown> | undefined = hasLoaded
        ? undefined
        : node.effects.whenLoaded([...queues, ...suspects], node.clock.now() >= request.until);
      hasLoaded = loading !== undefined;
      // The poll may be abandoned, or lose its permission, during the wait.
      if (loading !== undefined) {
        await loading;
        continue;
      }
      claimed = await claimReadyEffects(node, request, ownWorker, queues, suspects, progress);
      if (claimed.length > 0) return { claimed, cancelled };
      if (cancelled.length > 0 || node.clock.now() >= request.until) {
        if (lease !== undefined && running.size > 0) await renewWorkerLease(node, lease, requestDeadline(node));
        return { claimed: [], cancelled };
      }
      // While claims that are being written use up the limit, a ready queue would wake this poll in an endless loop.
      const isFull = (ownWorker()?.unsent.size ?? 0) >= request.limit;
      await waitForReadyEffects(node, isFull ? [] : [...queues, ...suspects], request.until, woken, waiting.wake);
    }
  } catch (error) {
    throw progress.mayHaveWritten || (worker?.unsent.size ?? 0) > 0 ? withUnknownOutcome(error) : error;
  } finally {
    unregister();
    stopListening();
    signal?.removeEventListener("abort", waiting.wake);
    if (worker !== undefined && receiver !== undefined)
      workers.detach(worker, receiver, claimed.length > 0 && waiting.failure === undefined ? busyWindowMs(node) : 0);
  }
}

/** Whether no worker will read the response. `worker` is undefined once a later poll has replaced this one. */
function isAbandoned({ signal, isClosed, lease, sequence }: Poll, worker: LocalWorker | undefined): boolean {
  const isReplaced = lease !== undefined && sequence !== 0 && worker === undefined;
  return isReplaced || signal?.aborted === true || isClosed?.() === true;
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
      const read = reads.getOrInsertComputed(register, () =>
        admitAndReadEffects(node, register, requestDeadline(node)),
      );
      confirmations.push(read.then((all) => void (all.some((each) => each.claim === claim) || ended.push(claim))));
    }
  }
  await Promise.all(confirmations);
  return ended;
}

/** Releases the claims that a worker does not report as running: their response was lost, or the worker is stopping. */
async function releaseUnreportedClaims(
  node: EffectContext,
  { receiver, unsent }: LocalWorker,
  request: Poll,
  progress: Progress,
): Promise<void> {
  const { key } = receiver.lease;
  const releases = [...node.effects.running.claimedBy(key)].flatMap((register) => {
    const unreported = node.effects
      .claimsOn(register)
      .filter((claim) => workerKeyOf(claim) === key && !request.running.has(claim) && !unsent.has(claim));
    return unreported.length > 0 ? [releaseClaims(node, register, unreported)] : [];
  });
  progress.mayHaveWritten ||= releases.length > 0;
  // The poll need not wait for this, because a released permit wakes it.
  void reconcilePermits(node, key, request, requestDeadline(node));
  await Promise.all(releases);
}

/** Claims effects from the ready queues, and adds those that were claimed for the worker when they were created. */
async function claimReadyEffects(
  node: EffectContext,
  request: Poll,
  ownWorker: () => LocalWorker | undefined,
  queues: readonly ReadyQueue[],
  suspects: readonly ReadyQueue[],
  progress: Progress,
): Promise<ClaimedEffect[]> {
  const { ready, workers } = node.effects;
  const setCapacity = (used: number): void => {
    const worker = ownWorker();
    if (worker !== undefined) workers.setCapacity(worker, queues, request.limit - used);
  };
  const limit = request.limit - (ownWorker()?.unsent.size ?? 0);
  const suspect = ready.take(suspects, Math.min(1, limit), inputBytesMax);
  const offers = [...ready.take(queues, limit - suspect.length, inputBytesMax), ...suspect];
  setCapacity(offers.length);
  progress.mayHaveWritten ||= offers.length > 0;
  const claimant = { ...request, limit, version: workerVersionOf(node, request) };
  const claimed = offers.length === 0 ? [] : await claimOffers(node, claimant, offers);
  // An abandoned poll of this worker may have acquired the permits after this one began.
  if (request.lease !== undefined && offers.length > 0 && claimed.length === 0) {
    void reconcilePermits(node, request.lease.key, request, requestDeadline(node));
  }
  // The worker assumes that a response has renewed its lease.
  if (request.lease !== undefined && claimed.length + (ownWorker()?.inbox.length ?? 0) > 0) {
    await renewWorkerLease(node, request.lease, requestDeadline(node));
  }
  claimed.push(...collectInbox(node, request, ownWorker(), request.limit - claimed.length));
  setCapacity(claimed.length);
  if (!isAbandoned(request, ownWorker())) return claimed;
  await Promise.all(claimed.map((each) => releaseUnsent(node, each)));
  return [];
}

/** Takes the claims in the worker's inbox. They may stem from an earlier poll, so each is checked against this one. */
function collectInbox(
  node: EffectContext,
  request: Poll,
  worker: LocalWorker | undefined,
  countMax: number,
): ClaimedEffect[] {
  if (worker === undefined) return [];
  let [count, bytes] = [0, 0];
  return node.effects.workers.collect(
    worker,
    ({ register, effect: { type, code, input = "" } }) =>
      request.types.includes(type) &&
      rightsOf(node)?.allows("write", register) === true &&
      decodeStamp(code, node.machines.get(request.machine)).version <= workerVersionOf(node, request) &&
      ++count <= countMax &&
      (bytes += Buffer.byteLength(input)) <= inputBytesMax,
  );
}
