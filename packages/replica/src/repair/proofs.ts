import { type Configuration, type Copies, votersOf } from "@quorate/membership";
import { mayCopy } from "@quorate/membership/internal";
import { type Ballot, type StoreId, isQuorum } from "@quorate/synod";
import { type Requester, sendToMembers } from "../membership/requests.ts";
import type { QuorumContext } from "../peers/phase.ts";

export interface ProofOptions extends Requester {
  readonly self: StoreId;
  readonly roundMs: number;
}

/** The copies that enough stores have confirmed, and the keys of the others. */
export interface Proof {
  readonly proven: Copies;
  readonly unproven: readonly string[];
}

/** Whether it suffices that these other voters have accepted a ballot. */
type Suffices = (ballot: Ballot, holders: readonly StoreId[]) => boolean;

/** A value from before the last membership change may be copied only if a majority of the voters confirms it (R43). */
export function proveCopyable(options: ProofOptions, configuration: Configuration, copies: Copies): Promise<Proof> {
  return prove(options, configuration, copies, (ballot, holders) => mayCopy(configuration, ballot, holders));
}

/** A value is chosen without this store if the others are a quorum, and have accepted it since they became one (M13). */
export function proveChosen(
  options: ProofOptions,
  configuration: Configuration,
  { quorum, since }: Pick<QuorumContext, "quorum" | "since">,
  copies: Copies,
): Promise<Proof> {
  return prove(options, configuration, copies, ({ epoch }, holders) => epoch >= since && isQuorum(quorum, holders));
}

/** Returns the copies of the keys that `isSelected` accepts. */
export function selectCopies({ keys, ballots, values }: Copies, isSelected: (key: string) => boolean): Copies {
  const select = <Item>(items: readonly Item[]) => items.filter((_, at) => isSelected(keys[at] as string));
  return { keys: select(keys), ballots: select(ballots), values: select(values) };
}

async function prove(
  options: ProofOptions,
  configuration: Configuration,
  copies: Copies,
  suffices: Suffices,
): Promise<Proof> {
  const { keys, ballots } = copies;
  if (ballots.every((ballot) => suffices(ballot, []))) return { proven: copies, unproven: [] };
  const verdicts = await Promise.all(
    keys.map((key, at) => isProven(options, configuration, key, ballots[at] as Ballot, suffices)),
  );
  const unproven = new Set(keys.filter((_, at) => !verdicts[at]));
  return { proven: selectCopies(copies, (key) => !unproven.has(key)), unproven: [...unproven] };
}

async function isProven(
  options: ProofOptions,
  configuration: Configuration,
  key: string,
  ballot: Ballot,
  suffices: Suffices,
): Promise<boolean> {
  if (suffices(ballot, [])) return true;
  const others = votersOf(configuration).filter(({ store }) => store !== options.self);
  const [possible, holders] = [new Set(others.map(({ store }) => store)), new Set<StoreId>()];
  if (!suffices(ballot, [...possible])) return false;
  const request = { kind: "confirm", key, ballot, omitsValue: true } as const;
  const verdict = await sendToMembers(options, others, request, options.roundMs, ({ kind }, store) => {
    if (kind === "confirmed") holders.add(store);
    else possible.delete(store);
    if (suffices(ballot, [...holders])) return true;
    return suffices(ballot, [...possible]) ? undefined : false;
  });
  return verdict === true;
}
