import type { Joint, Member } from "@quorate/membership";
import { isTombstone } from "@quorate/replica/steps";
import { type Ballot, compareBallots, formatBallot } from "@quorate/synod";
import { type DurableStep, type StoreView, type Witness, configurationKey } from "./witness.ts";
import type { Invariant } from "./invariant.ts";
import { voterStores } from "./layout.ts";

/**
 * R31: once any store adopts the new set, every added or returning voter has, for every key, at least the value that was chosen
 * when the joint phase began, unless the change set `allowDegraded`. Keys deleted or collected meanwhile are exempt.
 */
export function newcomersAreWhole(): Invariant {
  /** The chosen ballots at the start of each joint epoch. */
  const owed = new Map<number, ReadonlyMap<string, Ballot>>();
  /** The latest epoch checked. Stores that adopt earlier epochs afterwards need no new check. */
  let lastEpoch = 0;
  return {
    name: "a committed change leaves every newcomer holding every register, unless asked otherwise",
    rule: "R31",
    onDurable: ({ links }: DurableStep, witness: Witness) => {
      for (const { configuration } of links) {
        const { epoch } = configuration;
        if (epoch <= lastEpoch) continue;
        lastEpoch = epoch;
        if (configuration.kind === "joint") {
          owed.set(epoch, new Map(witness.chosen));
          continue;
        }
        const joint = witness.links.get(epoch - 1)?.configuration;
        const chosen = owed.get(epoch - 1);
        if (joint?.kind !== "joint" || chosen === undefined) continue;
        const isCommit = newcomersIn(joint).some(({ store }) => voterStores(configuration.members).includes(store));
        if (!isCommit || witness.mayDegrade(joint.new)) continue;
        const problem = lackOf(joint, chosen, witness);
        if (problem !== undefined) return `at epoch ${epoch} ${problem}`;
      }
      return undefined;
    },
  };
}

function newcomersIn({ old, new: members }: Joint): readonly Member[] {
  return members.filter(({ store, role }) => role === undefined && !voterStores(old).includes(store));
}

function lackOf(joint: Joint, chosen: ReadonlyMap<string, Ballot>, witness: Witness): string | undefined {
  for (const { node, store: id } of newcomersIn(joint)) {
    const store = witness.stores.get(id);
    for (const [key, ballot] of chosen) {
      if (key === configurationKey || witness.isCollected(key, ballot)) continue;
      if (store !== undefined && (witness.holds(store, key, ballot) || isGone(store, key, ballot, witness))) continue;
      return `${node} is missing ballot ${formatBallot(ballot)} of ${key}`;
    }
  }
  return undefined;
}

/** Whether a store has no record of a key that has since been deleted. */
function isGone({ image }: StoreView, key: string, ballot: Ballot, witness: Witness): boolean {
  if (image.registers.get(key)?.value !== undefined) return false;
  return [...witness.stores.values()].some((other) => {
    const register = other.image.registers.get(key);
    return (
      register?.value !== undefined && compareBallots(register.accepted, ballot) >= 0 && isTombstone(register.value)
    );
  });
}
