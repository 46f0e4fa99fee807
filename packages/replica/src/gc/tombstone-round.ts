import type { Member } from "@quorate/membership";
import { type Ballot, type Found, type Report, type StoreId, sameBallot } from "@quorate/synod";
import type { ResponseBody } from "../api/frame.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { isTombstone } from "../encoding/envelope.ts";
import type { FailedVerdict, PhaseOptions, QuorumContext } from "../peers/phase.ts";
import type { Proposer } from "../proposer/proposer.ts";

export interface TombstoneRoundOptions extends Pick<Dependencies, "currentConfiguration" | "phases" | "ballots"> {
  readonly proposer: Pick<Proposer, "runIfIdle">;
}

/** A tombstone that every member of a stable configuration had when it promised `ballot` (R14). */
export interface SettledTombstone {
  readonly kind: "settled";
  readonly ballot: Ballot;
  readonly quorumContext: QuorumContext;
}

export type TombstoneOutcome =
  | SettledTombstone
  /** The key is not deleted, or no member has a register for it. */
  | { readonly kind: "no-tombstone" }
  /** The key is in use: a local operation is waiting, a higher ballot exists, or a transaction is unfinished. */
  | { readonly kind: "contested" }
  /** These members did not respond, or rejected the request. */
  | { readonly kind: "blocked"; readonly by: readonly Member[] }
  /**
   * Collection is suspended: the configuration is joint, has a suspended voter, or does not name this store as a voter.
   */
  | { readonly kind: "suspended" };

type PageResult = Prepared | TombstoneOutcome | typeof tooLarge;
type Round = Omit<SettledTombstone, "kind">;

/** What all members have reported about one key with their promises. */
interface Prepared {
  readonly kind: "prepared";
  readonly found: Found;
  readonly reports: readonly Report[];
}

/** A store has values for the keys that do not fit into one reply, because it or this one has missed writes. */
const tooLarge = { kind: "too-large" } as const;
const contested = { kind: "contested" } as const;

/**
 * The first step of garbage collection (R14, step a), for a page of keys. All members promise one ballot for all keys.
 * If they report different values for a key, and the highest is a tombstone, they also accept that. An operation that
 * needs one of the keys takes it out of the page at once.
 */
export async function settleTombstones(
  options: TombstoneRoundOptions,
  keys: readonly string[],
): Promise<readonly TombstoneOutcome[]> {
  const { currentConfiguration, ballots, proposer } = options;
  const quorumContext = currentConfiguration.unanimousQuorumContext();
  if (quorumContext === undefined) return keys.map(() => ({ kind: "suspended" }));
  const round = { quorumContext, ballot: ballots.draw(quorumContext.context.epoch) };
  const [idleKeys, arrivals]: [string[], Promise<void>[]] = [[], []];
  const page = Promise.withResolvers<readonly PageResult[]>();
  const outcomes = keys.map((key) =>
    proposer.runIfIdle(key, async (arrival) => {
      const index = idleKeys.push(key) - 1;
      arrivals.push(arrival);
      const result = (await Promise.race([arrival, page.promise]))?.[index] ?? contested;
      return result.kind === "prepared" ? await settleTombstone(options, round, key, result, arrival) : result;
    }),
  );
  if (idleKeys.length > 0) page.resolve(prepareOnAll(options, round, idleKeys, Promise.all(arrivals)));
  const results = await Promise.all(outcomes);
  if (keys.length === 1 || !results.includes(tooLarge))
    return results.map((result) => (result === undefined || result.kind === "too-large" ? contested : result));
  const half = Math.ceil(keys.length / 2);
  const first = await settleTombstones(options, keys.slice(0, half));
  return [...first, ...(await settleTombstones(options, keys.slice(half)))];
}

/**
 * Whether all members have the same value from this epoch, so that an accept would change nothing but its ballot. Its
 * transaction must be forgotten, because a register that has a record is never removed (M9).
 */
export function isAgreedByAll(reports: readonly Pick<Report, "accepted" | "record">[], epoch: number): boolean {
  const first = reports[0]?.accepted;
  return first?.epoch === epoch && reports.every(({ accepted, record }) => sameBallot(accepted, first) && !record);
}

async function prepareOnAll(
  options: TombstoneRoundOptions,
  round: Round,
  keys: readonly string[],
  allNeeded: Promise<unknown>,
): Promise<readonly PageResult[]> {
  const { quorumContext, ballot } = round;
  const tracker = new PhaseTracker(allNeeded);
  const verdict = await options.phases.prepareAll(quorumContext, keys, ballot, undefined, tracker);
  if (verdict.kind === "won") {
    const reportsOf = (index: number) => tracker.reports.map((reports) => reports[index] as Report);
    return verdict.found.map((found, index) => ({ kind: "prepared", found, reports: reportsOf(index) }));
  }
  const outcome = verdict.kind === "too-large" ? tooLarge : tracker.outcomeOf(verdict, quorumContext.members);
  return keys.map(() => outcome);
}

/** The accept asks for no next promise, which would keep the tombstone from being removed. */
async function settleTombstone(
  { phases }: TombstoneRoundOptions,
  round: Round,
  key: string,
  { found: { value, unfinished }, reports }: Prepared,
  arrival: Promise<void>,
): Promise<TombstoneOutcome> {
  const { quorumContext, ballot } = round;
  // The tombstone of an unfinished transaction may yet be rolled back (M9).
  if (unfinished !== undefined) return contested;
  if (value === undefined || !isTombstone(value)) return { kind: "no-tombstone" };
  if (isAgreedByAll(reports, ballot.epoch)) return { kind: "settled", ...round };
  const tracker = new PhaseTracker(arrival);
  const verdict = await phases.accept(quorumContext, key, { ballot, value, next: undefined }, tracker);
  return verdict.kind === "won" ? { kind: "settled", ...round } : tracker.outcomeOf(verdict, quorumContext.members);
}

/** Records the replies of a phase, which ends early when operations need its keys. */
class PhaseTracker implements PhaseOptions {
  readonly until: Promise<void>;
  /** For each store that has promised, the state of each key. */
  readonly reports: (readonly Report[])[] = [];
  /** Whether each store that replied has voted. */
  readonly #stores = new Map<StoreId, boolean>();
  #isPreempted = false;

  constructor(needed: Promise<unknown>) {
    this.until = needed.then(() => void (this.#isPreempted = true));
  }

  readonly onResponse = (store: StoreId, counts: boolean, body?: ResponseBody): void => {
    this.#stores.set(store, counts);
    if (body?.kind === "promisedAll") this.reports.push(body.reports);
  };

  outcomeOf(verdict: FailedVerdict, members: readonly Member[]): TombstoneOutcome {
    if (this.#isPreempted || (verdict.kind === "lost" && verdict.highest.counter > 0)) return contested;
    const rejecting = members.filter(({ store }) => this.#stores.get(store) === false);
    // The first rejection ends a phase, so members that have not replied by then may be healthy.
    const by = rejecting.length > 0 ? rejecting : members.filter(({ store }) => !this.#stores.has(store));
    return { kind: "blocked", by };
  }
}
