import { tuning } from "@quorate/replica/internal";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { phaseLatencyMs, requestDeadline } from "../../store/base/context.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { randomId } from "../../store/base/random.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import { type PendingEffect, attemptTimeoutMs } from "../transitions/tag.ts";
import {
  type ClaimedEffect,
  claimableEffects,
  clockMarginMs,
  formatClaim,
  isCrashSuspect,
  remainingBackoffMs,
  startDeadline,
  suspectSuffix,
  withClaim,
  withClaimReleased,
} from "./attempts.ts";
import type { EffectContext } from "./context.ts";
import { limiterRegister, needsPermit } from "./limiter.ts";
import type { WorkerLease } from "./local-workers.ts";
import { acquirePermits, hasMemoryForLimiter, reportToLimiter } from "./permits.ts";
import type { Offer } from "./subqueue.ts";
import { updateEffects } from "./store.ts";
import { renewWorkerLease } from "./worker-lease.ts";

// Claims the effects that a poll has taken from the ready queues, and releases claims (R34).

/** The poll for which effects are claimed. */
export interface Claimant {
  readonly lease: WorkerLease | undefined;
  readonly sequence: number;
  readonly version: number;
  /** The maximum number of effects. */
  readonly limit: number;
}

/** What a poll may claim from one instance. The first effect may exceed `bytes`. */
interface Quota {
  readonly offer: Offer;
  readonly version: number;
  readonly count: number;
  readonly bytes: number;
  /** Returns the claim for the effect with this index. */
  readonly claimAt: (index: number) => string;
}

/** A poll claims at most about twice this many bytes of input. */
export const inputBytesMax: number = 1024 * 1024;
/**
 * The timeout of one claim among near voters, so that a slow register does not delay the other claims of a poll for
 * long. Among distant ones, it is the time that a contended transaction takes.
 */
const nearClaimMs = 2_000;

function claimDeadline(node: EffectContext): number {
  const claimMs = Math.max(nearClaimMs, tuning.transactionPhases * phaseLatencyMs(node));
  return node.clock.now() + Math.min(claimMs, node.requestTimeoutMs);
}

/** Claims effects, spread evenly over the offers. Rejects only if no claim succeeded and one failed. */
export async function claimOffers(
  node: EffectContext,
  claimant: Claimant,
  offers: readonly Offer[],
): Promise<ClaimedEffect[]> {
  const { lease, version, limit } = claimant;
  const quotas = offers.map((offer, position): Quota => {
    const prefix = formatClaim(lease?.key, randomId(node.random, 6));
    const count = offer.isSuspect ? 1 : Math.ceil((limit - position) / offers.length);
    const claimAt = (index: number): string => `${prefix}${index}${offer.isSuspect ? suspectSuffix : ""}`;
    return { offer, version, count, bytes: inputBytesMax / offers.length, claimAt };
  });
  // The lease is renewed first, because a claim or permit without a lease would count as lost.
  let renewed = lease === undefined ? Promise.resolve() : undefined;
  const renew = (): Promise<void> => (renewed ??= renewWorkerLease(node, lease as WorkerLease, requestDeadline(node)));
  const groups = Map.groupBy(quotas, ({ offer }) =>
    needsPermit(offer.limited?.limit) ? offer.limited.limiter : undefined,
  );
  return await gatherClaims(
    [...groups].flatMap(([limiter, group]) =>
      limiter === undefined
        ? group.map((quota) => renew().then(() => claimFromInstance(node, quota)))
        : claimWithPermits(node, claimant, limiter, group, renew),
    ),
  );
}

/** Returns claimed effects to the cluster without counting their attempts. Never rejects. */
export async function releaseClaims(
  node: EffectContext,
  register: string,
  claims: readonly (string | undefined)[],
): Promise<void> {
  const now = clusterTime(node);
  const update = (effects: readonly PendingEffect[]): PendingEffect[] =>
    effects
      .filter(({ claim, at }) => claim !== undefined && claims.includes(claim) && now < at)
      .map((effect) => withClaimReleased(effect, now));
  // A claim that remains is released by the worker's next poll, or expires.
  await updateEffects(node, register, update, claimDeadline(node)).catch(node.ignoreOperationError);
}

/** Releases a claim that no worker has received, and its permit, which then does not count towards a rate. */
export async function releaseUnsent(node: EffectContext, { register, effect }: ClaimedEffect): Promise<void> {
  const { claim = "", type, limit } = effect;
  await releaseClaims(node, register, [claim]);
  if (!needsPermit(limit)) return;
  const limiter = limiterRegister(instanceOf(register).machine, type, limit);
  await reportToLimiter(node, limiter, { unused: [claim] }, claimDeadline(node));
}

async function gatherClaims(claims: readonly Promise<ClaimedEffect[]>[]): Promise<ClaimedEffect[]> {
  const results = await Promise.allSettled(claims);
  const claimed = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
  const failure = results.find((result) => result.status === "rejected");
  if (claimed.length === 0 && failure !== undefined) throw failure.reason;
  return claimed;
}

/** Claims the effects of one limiter for which it grants a permit (R36). */
async function claimWithPermits(
  node: EffectContext,
  { lease, sequence: poll }: Claimant,
  limiter: string,
  quotas: readonly Quota[],
  renew: () => Promise<void>,
): Promise<ClaimedEffect[]> {
  const { ready, limiters } = node.effects;
  // The effects are not put back, so the ready queue offers them again only after a delay.
  if (!hasMemoryForLimiter(node, limiter)) {
    limiters.postponeCreation();
    limiters.reserve(limiter, -quotas.length);
    return [];
  }
  // A worker counts the timeout from when it receives the claim, which the rest of the poll may delay.
  const startsBy = clusterTime(node) + 2 * node.requestTimeoutMs;
  const requests = quotas.map(({ offer: { limited }, claimAt }) => {
    const { concurrency, rate } = limited?.limit ?? {};
    const timeoutMs = attemptTimeoutMs({ timeoutMs: limited?.timeoutMs ?? 0, claim: claimAt(0) });
    return { claim: claimAt(0), poll, until: startsBy + timeoutMs, concurrency, rate };
  });
  // Until the limiter has responded, any of the permits may have been granted.
  let granted: ReadonlySet<string> = new Set(requests.map(({ claim }) => claim));
  let claimed: ClaimedEffect[] = [];
  try {
    granted = await acquirePermits(node, limiter, requests, renew, () => claimDeadline(node)).finally(() =>
      limiters.reserve(limiter, -quotas.length),
    );
    for (const { offer, claimAt } of quotas) if (!granted.has(claimAt(0))) ready.putBack(offer);
    const permitted = quotas.filter(({ claimAt }) => granted.has(claimAt(0)));
    claimed = await gatherClaims(permitted.map((quota) => claimFromInstance(node, quota)));
    return claimed;
  } finally {
    const used = new Set(claimed.map(({ effect }) => effect.claim));
    const unused = [...granted].filter((claim) => !used.has(claim));
    // A worker without a lease does not poll while it works, so nothing else would tell that it has started.
    const started =
      lease === undefined ? requests.filter(({ claim, rate }) => rate !== undefined && used.has(claim)) : [];
    void reportToLimiter(node, limiter, { unused, started: started.map(({ claim }) => claim) }, requestDeadline(node));
  }
}

async function claimFromInstance(node: EffectContext, quota: Quota): Promise<ClaimedEffect[]> {
  const { register, type, isSuspect, limited } = quota.offer;
  const now = clusterTime(node);
  const machine = node.machines.get(instanceOf(register).machine);
  const update = (effects: readonly PendingEffect[]): PendingEffect[] => {
    let bytes = 0;
    return claimableEffects(effects)
      .filter(({ id, limit }) => (limited === undefined ? limit === undefined : id === quota.offer.id))
      .filter((effect) => effect.type === type && isCrashSuspect(effect) === isSuspect)
      .filter((effect) => decodeStamp(effect.code, machine).version <= quota.version)
      .filter((effect) => remainingBackoffMs(effect, now) <= clockMarginMs && now < startDeadline(effect))
      .slice(0, quota.count)
      .filter(({ input = "" }, index) => (bytes += Buffer.byteLength(input)) <= quota.bytes || index === 0)
      .map((effect, index) => withClaim(effect, quota.claimAt(index), now));
  };
  const deadline = claimDeadline(node);
  const claimed = await node.gate.run("machines", [register], (node.clock.now() + deadline) / 2, () =>
    updateEffects(node, register, update, deadline),
  );
  return claimed.map((effect) => ({ register, effect }));
}
