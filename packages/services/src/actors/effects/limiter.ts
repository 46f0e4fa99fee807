import { createHash } from "node:crypto";
import type { EffectLimit } from "@quorate/machine";
import { type Change, type Command, type Current, PendingDecision } from "@quorate/replica";
import {
  type CommandHandlers,
  commandKind,
  decodeJson,
  encodeJson,
  encodeTagged,
  withEncodedOutput,
} from "../../store/base/commands.ts";
import { type Lease, leasePrefix } from "../../store/leases/content.ts";
import { ttlLeasePrefix } from "../../store/leases/lease.ts";

// A limiter is the register that counts the attempts of one machine, effect type and key (R36). It is stored as a
// lease, so that it expires when it is no longer used. Pure.

/** The register prefix of limiters. It is in the range that users can neither name nor list. */
export const limiterPrefix: string = `${leasePrefix}${ttlLeasePrefix}limit.`;

/** The right to run one attempt. It is acquired before the claim, and held until the handler has stopped. */
export interface Permit {
  readonly claim: string;
  /** The sequence number of the poll that acquired it. */
  readonly poll: number;
  /** The Unix time by which the attempt has timed out. */
  readonly until: number;
  /** Set if it counts towards the concurrency limit. */
  readonly slot?: true | undefined;
  /** The period of the rate limit. Set until the handler is known to have started. */
  readonly perMs?: number | undefined;
}

/** The content of a limiter. */
export interface Limiter {
  readonly permits: readonly Permit[];
  /** The recent starts, by the Unix time at which they stop counting towards the rate, earliest first. */
  readonly starts: readonly (readonly [expiresAt: number, count: number])[];
}

/** A request for a {@link Permit}. */
export interface PermitRequest extends Pick<Permit, "claim" | "poll" | "until">, Omit<EffectLimit, "key"> {}

/** What has happened to the attempts of a limiter, by claim. */
export interface LimiterEvents {
  readonly started?: readonly string[];
  /** The handler has stopped, or will never start. */
  readonly ended?: readonly string[];
  /** The claim is known not to have been sent to a worker. */
  readonly unused?: readonly string[];
  readonly requested?: readonly PermitRequest[];
}

/** One change of a limiter. `now` and `nowAtMost` are the lower and upper estimate of the cluster time. */
export interface LimiterUpdate extends LimiterEvents {
  readonly now: number;
  readonly nowAtMost: number;
}

/** The maximum number of permits that a limiter holds, whatever its limits (R36). */
const permitsMax = 1_000;
/** Starts are rounded up to this many steps per period, so that the register's size does not depend on the rate. */
const stepsPerPeriod = 100;
/** How long an unused limiter is kept, so that occasional effects do not create it each time. */
const idleMs = 5_000;

/** Returns the name of a limiter. */
export function limiterRegister(machine: string, type: string, { key }: EffectLimit): string {
  const name = JSON.stringify([machine, type, key]);
  return limiterPrefix + createHash("sha256").update(name).digest("base64url").slice(0, 22);
}

/** Whether attempts need a permit. A limit with only a key just makes the keys take turns. */
export function needsPermit(limit: EffectLimit | undefined): limit is EffectLimit {
  return limit?.concurrency !== undefined || limit?.rate !== undefined;
}

export function parseLimiter(current: Pick<Current, "payload"> | undefined): Limiter {
  const { permits = [], starts = [] } = current === undefined ? {} : decodeJson<Partial<Limiter>>(current.payload);
  return { permits, starts };
}

/** The number of permits that a limiter can grant at `now`. */
export function freePermits({ permits, starts }: Limiter, { concurrency, rate }: EffectLimit, now: number): number {
  let [held, running, started] = [0, 0, 0];
  for (const { until, slot, perMs } of permits) {
    if (until > now) held++;
    if (until > now && slot === true) running++;
    if (perMs !== undefined && until + perMs > now) started++;
  }
  for (const [expiresAt, count] of starts) if (expiresAt > now) started += count;
  return Math.min(
    permitsMax - held,
    (concurrency ?? permitsMax) - running,
    rate === undefined ? permitsMax : rate.count - started,
  );
}

/** The next Unix time after `now` at which a permit or a start expires; infinite if there is none. */
export function nextExpiry({ permits, starts }: Limiter, now: number): number {
  return Math.min(...[...permits.map(({ until }) => until), ...starts.map(([at]) => at)].filter((at) => at > now));
}

/** Applies an update, and returns the claims of the requests that were granted. */
export function updateLimiter(
  before: Limiter,
  update: LimiterUpdate,
): Limiter & { readonly granted: readonly string[] } {
  const { now, nowAtMost, requested = [] } = update;
  const [started, ended, unused] = [new Set(update.started), new Set(update.ended), new Set(update.unused)];
  const counts = new Map(before.starts);
  const permits: Permit[] = [];
  for (const permit of before.permits) {
    const { claim, until, slot, perMs } = permit;
    if (unused.has(claim)) continue;
    const isOver = ended.has(claim) || until <= now;
    if (!isOver && !started.has(claim)) {
      permits.push(permit);
      continue;
    }
    if (!isOver && slot === true) permits.push({ ...permit, perMs: undefined });
    if (perMs === undefined) continue;
    // The period counts from now and not from the grant, because a delayed response would bunch the actual starts.
    const stepMs = Math.ceil(perMs / stepsPerPeriod);
    const expiresAt = stepMs * Math.ceil((Math.min(nowAtMost, until) + perMs) / stepMs);
    counts.set(expiresAt, (counts.get(expiresAt) ?? 0) + 1);
  }
  const limiter = { permits, starts: compactStarts(counts, now) };
  const granted: string[] = [];
  for (const request of requested) {
    if (freePermits(limiter, request, now) <= 0) continue;
    const { claim, poll, until, concurrency, rate } = request;
    permits.push({ claim, poll, until, slot: concurrency === undefined ? undefined : true, perMs: rate?.perMs });
    granted.push(claim);
  }
  return { ...limiter, granted };
}

/** Drops the expired starts. Effects with different periods can exceed the steps, and then the earliest are merged. */
function compactStarts(counts: ReadonlyMap<number, number>, now: number): Limiter["starts"] {
  const starts = [...counts].filter(([expiresAt]) => expiresAt > now).toSorted(([a], [b]) => a - b);
  const merged = starts.splice(0, starts.length - 2 * stepsPerPeriod).reduce((sum, [, count]) => sum + count, 0);
  return starts.map(([expiresAt, count], index) => [expiresAt, index === 0 ? count + merged : count]);
}

/** {@link updateLimiter} as a change of the register. */
export function limiterChange(update: LimiterUpdate): Change<readonly string[]> {
  return (current) => {
    if (current instanceof PendingDecision) return current as PendingDecision<never>;
    const { permits, starts, granted } = updateLimiter(parseLimiter(current), update);
    const ends = [...permits.map(({ until, perMs = 0 }) => until + perMs), ...starts.map(([at]) => at)];
    const ttlMs = Math.max(update.now, ...ends) - update.now + idleMs;
    const content: Lease & Limiter = { ttlMs, registers: [], permits, starts };
    return { kind: "write", payload: encodeJson(content), output: granted };
  };
}

/** {@link limiterChange} as a command, so that one node batches the updates of a busy limiter. */
export function limiterCommand(update: LimiterUpdate): Command<readonly string[]> {
  return { encode: () => encodeTagged(commandKind.limiter, update), decode: decodeJson };
}

/** Executes the limiter updates that other nodes forward. */
export const limiterCommands: CommandHandlers = {
  [commandKind.limiter]: (content) => withEncodedOutput(limiterChange(decodeJson(content))),
};
