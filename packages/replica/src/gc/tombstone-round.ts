import type { Member } from "@quorate/membership";
import type { Ballot, StoreId } from "@quorate/synod";
import { isTombstone } from "../encoding/envelope.ts";
import type { QuorumContext, PhaseOptions, FailedVerdict } from "../peers/phase.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

/** A tombstone that every member of a stable configuration accepted at one ballot (R14). */
export interface AcceptedTombstone {
  readonly kind: "settled";
  readonly ballot: Ballot;
  readonly quorumContext: QuorumContext;
}

export type TombstoneOutcome =
  | AcceptedTombstone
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

/**
 * The first step of garbage collection (R14, step a): all members promise, the value found is a tombstone, and all
 * accept exactly that value at one ballot. The accept asks for no next promise: a promise above the tombstone would
 * keep it from being removed.
 */
export async function acceptTombstoneOnAll(
  { currentConfiguration, phases, ballots }: Pick<Dependencies, "currentConfiguration" | "phases" | "ballots">,
  key: string,
  operationArrival: Promise<void>,
): Promise<TombstoneOutcome> {
  const quorumContext = currentConfiguration.unanimousQuorumContext();
  if (quorumContext === undefined) return { kind: "suspended" };
  const ballot = ballots.draw(quorumContext.context.epoch);
  const promises = new PhaseTracker(operationArrival);
  const prepared = await phases.prepare(quorumContext, key, ballot, promises);
  if (prepared.kind !== "won") return outcomeOfFailedPhase(prepared, promises, quorumContext.members);
  // The tombstone of an unfinished transaction may yet be rolled back (M9).
  if (promises.isPreempted || prepared.found.unfinished !== undefined) return { kind: "contested" };
  const { value } = prepared.found;
  if (value === undefined || !isTombstone(value)) return { kind: "no-tombstone" };
  const acceptances = new PhaseTracker(operationArrival);
  const accepted = await phases.accept(quorumContext, key, { ballot, value, next: undefined }, acceptances);
  if (accepted.kind !== "won") return outcomeOfFailedPhase(accepted, acceptances, quorumContext.members);
  return { kind: "settled", ballot, quorumContext };
}

/**
 * Records which stores replied in a phase, and whether they voted. The phase ends early when an operation needs the
 * key.
 */
class PhaseTracker implements PhaseOptions {
  readonly until: Promise<void>;
  readonly stores = new Map<StoreId, boolean>();
  isPreempted = false;

  constructor(operationArrival: Promise<void>) {
    this.until = operationArrival.then(() => void (this.isPreempted = true));
  }

  readonly onResponse = (store: StoreId, counts: boolean): void => void this.stores.set(store, counts);
}

function outcomeOfFailedPhase(
  verdict: FailedVerdict,
  { stores, isPreempted }: PhaseTracker,
  members: readonly Member[],
): TombstoneOutcome {
  if (isPreempted || (verdict.kind === "lost" && verdict.highest.counter > 0)) return { kind: "contested" };
  const rejecting = members.filter(({ store }) => stores.get(store) === false);
  // The first rejection ends a phase, so members that have not replied by then may be healthy.
  return { kind: "blocked", by: rejecting.length > 0 ? rejecting : members.filter(({ store }) => !stores.has(store)) };
}
