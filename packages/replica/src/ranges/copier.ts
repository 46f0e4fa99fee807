import { type Configuration, type Copies, type Member, votersOf } from "@quorate/membership";
import { mayCopy, storesIn } from "@quorate/membership/internal";
import { slowLinkMs } from "@quorate/primitives";
import { type Ballot, type StoreId, compareBallots, isQuorum, sameBallot } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { QuorumContext } from "../peers/phase.ts";
import { Fetch, type Silence, askForBallot, holdersOf } from "./fetch.ts";
import { type TransferWindows, bytesOf } from "./transfer-windows.ts";

export interface CopierOptions
  extends Pick<Dependencies, "self" | "host" | "clock" | "exchange" | "peers" | "currentConfiguration" | "roundMs"> {
  readonly windows: TransferWindows;
}

/** A register that another store accepted at a higher ballot, or that this store does not have. */
export interface MissingRegister {
  readonly key: string;
  readonly ballot: Ballot;
  /** Whether this store has no value for the key. */
  readonly isAbsent: boolean;
  /** The size of the other store's value. */
  readonly valueBytes?: number | undefined;
}

/** What has become of the registers of one request. Those that it does not name need no more work. */
export interface Copied {
  /** Those that this store may not take, so that only a round can bring their values. */
  readonly refused: readonly MissingRegister[];
  /** Those that did not fit in the response. */
  readonly rest: readonly MissingRegister[];
  /** How many values this store has gained. It takes no tombstone for an absent key. */
  readonly gained: number;
  /** The size of the response, if there was one. */
  readonly bytes?: number;
}

/** The waits for a store that sends other messages, and so is slow rather than down. */
const waitsMax = 10;

/**
 * Copies registers from a member into the local store, each as an accept at its original ballot (R29). It fetches no
 * value that has arrived by now, or that is known to need a round (R54). Resolves with "silent" if the member does not
 * respond, and with "paused" if the store may take no copies in the epoch of `asked` now.
 */
export async function copyRegisters(
  options: CopierOptions,
  asked: QuorumContext,
  source: Member,
  missing: readonly MissingRegister[],
  transfer: { readonly bytesMax: number; readonly onOverdue: () => void },
): Promise<Copied | "silent" | "paused"> {
  const { self, host, currentConfiguration } = options;
  const { configuration } = currentConfiguration;
  if (configuration?.epoch !== asked.context.epoch || !mayTakeCopies(options)) return "paused";
  const lacking = await host.selectLacking(missing);
  // The store refuses these for promises that it may never have given, which a chosen value overrides (M13).
  const isBelowFloor = ({ isAbsent, ballot }: MissingRegister): boolean =>
    isAbsent && ballot.counter <= host.floorCounter && compareBallots(ballot, host.state.floor) > 0;
  const mustBeChosen = new Set(lacking.filter(isBelowFloor));
  const proofs = await Promise.all(
    lacking.map((each) => prove(options, configuration, asked, each, mustBeChosen.has(each))),
  );
  const [proven, unproven] = [lacking.filter((_, at) => proofs[at]), lacking.filter((_, at) => !proofs[at])];
  const arrived = missing.length - lacking.length;
  if (proven.length === 0) return { refused: unproven, rest: [], gained: arrived };

  const response = await fetchValues(options, asked, source, proven, transfer);
  if (response?.kind === "refused" && response.why === "stale") return "paused";
  if (response?.kind !== "fetched") return currentConfiguration.configuration === configuration ? "silent" : "paused";
  const { copies, recorded = [] } = response;
  const byKey = new Map(proven.map((each) => [each.key, each]));
  const verdicts = copies.keys.map((key, at) => {
    const [wanted, ballot] = [byKey.get(key), copies.ballots[at] as Ballot];
    // The member may have accepted another value since, which the proof does not cover.
    if (wanted === undefined || !sameBallot(wanted.ballot, ballot)) return mayCopy(configuration, ballot) && "accepted";
    return mustBeChosen.has(wanted) ? "chosen" : "accepted";
  });
  // A value with a transaction record is usually in flight, and arrives soon. Otherwise it needs a round (M9).
  const refused = new Set([...recorded, ...copies.keys.filter((_, at) => verdicts[at] === false)]);
  let gained = arrived;
  for (const verdict of new Set(verdicts.filter((each) => each !== false))) {
    const some = selectCopies(copies, (at) => verdicts[at] === verdict);
    const stored = await host.storeRepairCopies({ ...asked.context, to: self }, some, verdict === "chosen");
    if (stored === undefined) return "paused";
    for (const key of stored.refused) refused.add(key);
    gained += stored.taken;
  }
  const last = proven.findLastIndex(({ key }) => key === copies.keys.at(-1) || key === recorded.at(-1));
  const rest = last < 0 ? [] : proven.slice(last + 1);
  return {
    refused: [...unproven, ...proven.filter(({ key }) => refused.has(key))],
    rest,
    gained,
    bytes: bytesOf(copies),
  };
}

/**
 * A joint configuration has its own rules for copies (R7). Until a backup's stores all have their snapshots, a copy
 * could expose a value that is in none of them (R25).
 */
export function mayTakeCopies({ host, currentConfiguration }: CopierOptions): boolean {
  const isStableVoter = currentConfiguration.role === "voter" && currentConfiguration.configuration?.kind === "stable";
  return isStableVoter && currentConfiguration.dataQuorumContext().gate?.isOpen !== false && !host.isFull;
}

/**
 * A value from before the last membership change may be copied only if a majority of the voters confirms it (R43). A
 * value is chosen without this store if the others are a quorum, and have accepted it since they became one (M13).
 */
async function prove(
  options: CopierOptions,
  configuration: Configuration,
  { context, quorum, since }: QuorumContext,
  missing: MissingRegister,
  mustBeChosen: boolean,
): Promise<boolean> {
  const { self, peers, exchange, roundMs } = options;
  const { ballot } = missing;
  const suffices = (holders: readonly StoreId[]): boolean =>
    mayCopy(configuration, ballot, holders) && (!mustBeChosen || (ballot.epoch >= since && isQuorum(quorum, holders)));
  if (suffices([])) return true;
  // A voter that is down costs one timeout, and not one for each key.
  const isUp = (store: StoreId): boolean => peers.isKnown(store) && !peers.isUnresponsive(store);
  const others = votersOf(configuration).filter(({ store }) => store !== self && isUp(store));
  if (!suffices(storesIn(others))) return false;
  const [{ lastAttempt }, isAlive] = [exchange, watchSilence(options, roundMs)];
  const extend = (silence: Silence) =>
    isAlive(silence) ? roundMs : void peers.markUnresponsive(silence.store, lastAttempt);
  const held = await askForBallot(options, context, others, missing, { waitMs: roundMs, extend }, (answers) => {
    const holders = holdersOf(answers, ballot);
    return suffices(holders) || !suffices([...holders, ...storesIn(others).filter((store) => !answers.has(store))]);
  });
  return suffices(holdersOf(held, ballot));
}

/** Fetches values in order, until they fill `bytesMax`. */
async function fetchValues(
  options: CopierOptions,
  { context }: QuorumContext,
  source: Member,
  missing: readonly MissingRegister[],
  { bytesMax, onOverdue }: Parameters<typeof copyRegisters>[4],
) {
  const { windows, roundMs } = options;
  // A window passes in about a round timeout, so only a value that exceeds it takes longer.
  const excessBytes = Math.max(0, ...missing.map(({ valueBytes = 0 }) => valueBytes - windows.bytesOf([source.store])));
  const waitMs = 2 * roundMs + slowLinkMs(excessBytes);
  // Other large values may hold up every frame, and giving up costs a round for each key.
  const [isPunctual, isAlive] = [watchSilence(options, roundMs), watchSilence(options, waitMs + 4 * roundMs)];
  const extend = (silence: Silence): number | undefined => {
    if (!isPunctual(silence)) onOverdue();
    return isAlive(silence) ? waitMs : undefined;
  };
  const request = { kind: "fetch", keys: missing.map(({ key }) => key), bytesMax } as const;
  return (await new Fetch(options, context, { waitMs, extend }).ask([source], request).ended).get(source.store);
}

/** Returns a test of whether a store that has not answered has sent anything else within the last `silentMs`. */
function watchSilence({ host, clock, peers }: CopierOptions, silentMs: number): (silence: Silence) => boolean {
  const startedAtMs = clock.now();
  return ({ store, waits }) =>
    !host.isStopped && waits <= waitsMax && clock.now() - peers.silentSinceMs(store, startedAtMs) < silentMs;
}

function selectCopies({ keys, ballots, values }: Copies, isSelected: (at: number) => boolean): Copies {
  const select = <Item>(items: readonly Item[]) => items.filter((_, at) => isSelected(at));
  return { keys: select(keys), ballots: select(ballots), values: select(values) };
}
