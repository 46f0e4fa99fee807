import type { Member } from "@quorate/membership";
import { type Ballot, type Found, type Report, type StoreId, sameBallot } from "@quorate/synod";
import type { ResponseBody } from "../api/frame.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { type FailedVerdict, type PhaseOptions, type QuorumContext, competitorOf } from "../peers/phase.ts";
import type { Claim, YieldingClaim } from "./claims.ts";
import type { Promises } from "./promises.ts";

export interface RewriteParts extends Pick<Dependencies, "currentConfiguration" | "phases"> {
  readonly sources: Pick<Promises, "draw">;
  readonly claim: (keys: readonly string[]) => Promise<Claim | undefined>;
  readonly claimIfIdle: (key: string) => YieldingClaim | undefined;
}

export interface RewriteOptions {
  /** The stores that accept the values, if not all. Such a round does not choose its value (R55). */
  readonly recipients?: Pick<QuorumContext, "members" | "quorum">;
  /** Whether every voter must reply (R14). A majority must suffice for clients, so the rounds then make way for them. */
  readonly needsAllMembers?: boolean;
  /** Selects the values to rewrite. Default: all. */
  readonly isWanted?: (value: Uint8Array) => boolean;
}

export interface Round {
  readonly ballot: Ballot;
  readonly quorumContext: QuorumContext;
}

export type RewriteOutcome =
  | ({ readonly kind: "rewritten" } & Round)
  /** The key has no value or an unwanted one; an unfinished transaction; a higher ballot or another local user. */
  | { readonly kind: "skipped" | "unfinished" | "contested" }
  /** Too few members voted. With `needsAllMembers`, `by` has those that did not respond, or rejected the request. */
  | { readonly kind: "blocked"; readonly by: readonly Member[] }
  /** All members are needed, but the configuration is joint, has a suspended voter, or lacks this store as a voter. */
  | { readonly kind: "suspended" };

const contested = { kind: "contested" } as const;

/**
 * Runs one identity round on each of some distinct keys, and resolves with their outcomes. Nothing is retried or cached,
 * and no next ballot is promised, which would keep a tombstone from being removed.
 */
export async function rewrite(
  parts: RewriteParts,
  keys: readonly string[],
  options: RewriteOptions,
): Promise<readonly RewriteOutcome[]> {
  const { currentConfiguration, phases, sources } = parts;
  if (options.needsAllMembers === true) return await rewriteOnAll(parts, keys, options);
  const quorumContext = currentConfiguration.dataQuorumContext();
  const rewriteKey = async (key: string): Promise<RewriteOutcome> => {
    const round = { quorumContext, ballot: sources.draw(quorumContext, [key], 0) };
    const verdict = await phases.prepare(quorumContext, key, round.ballot);
    return verdict.kind === "won" ? await accept(parts, round, key, verdict.found, options) : failureOf(verdict);
  };
  const claimAndRewrite = async (key: string): Promise<RewriteOutcome> => {
    const claim = await parts.claim([key]);
    return claim === undefined ? contested : await rewriteKey(key).finally(claim.release);
  };
  return await Promise.all(keys.map(claimAndRewrite));
}

/** All members promise one ballot for the idle keys, and accept only the values on which they differ (R14). */
async function rewriteOnAll(
  parts: RewriteParts,
  keys: readonly string[],
  options: RewriteOptions,
): Promise<readonly RewriteOutcome[]> {
  const quorumContext = parts.currentConfiguration.unanimousQuorumContext();
  if (quorumContext === undefined) return keys.map(() => ({ kind: "suspended" }));
  const claims = keys.map(parts.claimIfIdle);
  const idle = keys.filter((_, at) => claims[at] !== undefined);
  if (idle.length === 0) return keys.map(() => contested);
  const round = { quorumContext, ballot: parts.sources.draw(quorumContext, idle, 0) };
  const replies = new Replies(quorumContext, Promise.all(claims.flatMap((claim) => claim?.ended ?? [])));
  const verdict = await parts.phases.prepareAll(quorumContext, idle, round.ballot, undefined, replies);
  // A store has values that do not fit into one reply, because it or this one has missed writes.
  if (verdict.kind === "too-large" && keys.length > 1) {
    for (const claim of claims) claim?.release();
    const half = Math.ceil(keys.length / 2);
    const first = await rewriteOnAll(parts, keys.slice(0, half), options);
    return [...first, ...(await rewriteOnAll(parts, keys.slice(half), options))];
  }
  const finishKey = async (key: string, claim: YieldingClaim | undefined): Promise<RewriteOutcome> => {
    if (claim?.isHeld() !== true || verdict.kind === "too-large") return contested;
    if (verdict.kind !== "won") return failureOf(verdict, replies);
    const index = idle.indexOf(key);
    const reports = replies.reports.map((each) => each[index] as Report);
    const [found, isAgreed] = [verdict.found[index] as Found, isAgreedByAll(reports, round.ballot.epoch)];
    const outcome = await accept(parts, round, key, found, { ...options, isAgreed, until: claim.ended });
    return outcome.kind === "blocked" && !claim.isHeld() ? contested : outcome;
  };
  return await Promise.all(keys.map((key, at) => finishKey(key, claims[at]).finally(claims[at]?.release)));
}

/**
 * Whether all members have the same value from this epoch, so that an accept would change nothing but its ballot. Its
 * transaction must be forgotten, because a register that has a record is never removed (M9).
 */
export function isAgreedByAll(reports: readonly Pick<Report, "accepted" | "record">[], epoch: number): boolean {
  const first = reports[0]?.accepted;
  return first?.epoch === epoch && reports.every(({ accepted, record }) => sameBallot(accepted, first) && !record);
}

async function accept(
  { phases }: RewriteParts,
  round: Round,
  key: string,
  { value, unfinished }: Found,
  { recipients, isWanted, isAgreed, until }: RewriteOptions & { isAgreed?: boolean; until?: Promise<void> },
): Promise<RewriteOutcome> {
  // The value of an unfinished transaction may yet be rolled back (M9).
  if (unfinished !== undefined) return { kind: "unfinished" };
  if (value === undefined || isWanted?.(value) === false) return { kind: "skipped" };
  if (isAgreed === true) return { kind: "rewritten", ...round };
  const { quorumContext, ballot } = round;
  const asked = recipients === undefined ? quorumContext : { ...quorumContext, ...recipients };
  const replies = until && new Replies(asked, until);
  const verdict = await phases.accept(asked, key, { ballot, value, next: undefined }, replies);
  return verdict.kind === "won" ? { kind: "rewritten", ...round } : failureOf(verdict, replies);
}

function failureOf(verdict: FailedVerdict, replies?: Replies): RewriteOutcome {
  return competitorOf(verdict) === undefined ? { kind: "blocked", by: replies?.blockers ?? [] } : contested;
}

/** Records the replies of a phase that needs all members, and ends it early when its keys are needed. */
class Replies implements PhaseOptions {
  readonly until: Promise<void>;
  /** For each store that has promised, the state of each key. */
  readonly reports: (readonly Report[])[] = [];
  readonly #members: readonly Member[];
  /** Whether each store that replied has voted. */
  readonly #stores = new Map<StoreId, boolean>();

  constructor({ members }: QuorumContext, needed: Promise<unknown>) {
    this.#members = members;
    this.until = needed as Promise<void>;
  }

  readonly onResponse = (store: StoreId, counts: boolean, body?: ResponseBody): void => {
    this.#stores.set(store, counts);
    if (body?.kind === "promisedAll") this.reports.push(body.reports);
  };

  get blockers(): readonly Member[] {
    const rejecting = this.#members.filter(({ store }) => this.#stores.get(store) === false);
    // The first rejection ends a phase, so members that have not replied by then may be healthy.
    return rejecting.length > 0 ? rejecting : this.#members.filter(({ store }) => !this.#stores.has(store));
  }
}
