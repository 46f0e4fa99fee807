import { type Configuration, type Copies, mayCopy, votersOf } from "@quorate/membership";
import type { Ballot, StoreId } from "@quorate/synod";
import { type Requester, sendToMembers } from "../membership/requests.ts";

export interface ProofOptions extends Requester {
  readonly self: StoreId;
  readonly roundMs: number;
}

/**
 * Separates the copies that repair may store from the keys that need a round. A value from before the last membership
 * change may be copied only if a majority of the voters confirms its ballot (R43).
 */
export async function selectProvenCopies(
  options: ProofOptions,
  configuration: Configuration,
  copies: Copies,
): Promise<{ readonly proven: Copies; readonly unproven: readonly string[] }> {
  const { keys, ballots, values } = copies;
  if (ballots.every((ballot) => mayCopy(configuration, ballot))) return { proven: copies, unproven: [] };
  const verdicts = await Promise.all(
    keys.map((key, at) => isProven(options, configuration, key, ballots[at] as Ballot)),
  );
  const select = <Item>(items: readonly Item[]) => items.filter((_, at) => verdicts[at]);
  return {
    proven: { keys: select(keys), ballots: select(ballots), values: select(values) },
    unproven: keys.filter((_, at) => !verdicts[at]),
  };
}

async function isProven(
  options: ProofOptions,
  configuration: Configuration,
  key: string,
  ballot: Ballot,
): Promise<boolean> {
  if (mayCopy(configuration, ballot)) return true;
  const others = votersOf(configuration).filter(({ store }) => store !== options.self);
  const [responders, holders] = [new Set<StoreId>(), new Set<StoreId>()];
  const verdict = await sendToMembers(
    options,
    others,
    { kind: "confirm", key, ballot },
    options.roundMs,
    ({ kind }, store) => {
      responders.add(store);
      if (kind === "confirmed") holders.add(store);
      if (mayCopy(configuration, ballot, [...holders])) return true;
      return responders.size === others.length ? false : undefined;
    },
  );
  return verdict === true;
}
