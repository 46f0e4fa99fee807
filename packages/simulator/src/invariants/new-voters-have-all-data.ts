import type { Joint, Member } from "@quorate/membership";
import { isTombstone } from "@quorate/replica/steps";
import { type Ballot, compareBallots, formatBallot } from "@quorate/synod";
import { type StoreView, type ClusterObserver, configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { voterStores } from "./layout.ts";

/**
 * R31: once any store adopts the new set, every added or returning voter has, for every key, at least the value that was chosen
 * when the joint phase began, unless the change set `allowDegraded`. Keys deleted or collected meanwhile are exempt.
 */
export function newVotersHaveAllData(): Invariant {
  /** The chosen ballots at the start of each joint epoch. */
  const chosenAtJointStart = new Map<number, ReadonlyMap<string, Ballot>>();
  /** The latest epoch checked. Stores that adopt earlier epochs afterwards need no new check. */
  let lastEpoch = 0;
  return {
    name: "a committed change leaves every newcomer holding every register, unless asked otherwise",
    rule: "R31",
    onDurable: ({ links }, observer) => {
      for (const { configuration } of links) {
        const { epoch } = configuration;
        if (epoch <= lastEpoch) continue;
        lastEpoch = epoch;
        if (configuration.kind === "joint") {
          chosenAtJointStart.set(epoch, new Map(observer.chosen));
          continue;
        }
        const joint = observer.links.get(epoch - 1)?.configuration;
        const chosen = chosenAtJointStart.get(epoch - 1);
        if (joint?.kind !== "joint" || chosen === undefined) continue;
        const isCommit = newVotersOf(joint).some(({ store }) => voterStores(configuration.members).includes(store));
        if (!isCommit || observer.mayDegrade(joint.new)) continue;
        const problem = findMissingValue(joint, chosen, observer);
        if (problem !== undefined) return `at epoch ${epoch} ${problem}`;
      }
      return undefined;
    },
  };
}

function newVotersOf({ old, new: members }: Joint): readonly Member[] {
  return members.filter(({ store, role }) => role === undefined && !voterStores(old).includes(store));
}

function findMissingValue(
  joint: Joint,
  chosen: ReadonlyMap<string, Ballot>,
  observer: ClusterObserver,
): string | undefined {
  for (const { node, store: id } of newVotersOf(joint)) {
    const store = observer.stores.get(id);
    for (const [key, ballot] of chosen) {
      if (key === configurationKey || observer.isCollected(key, ballot)) continue;
      if (
        store !== undefined &&
        (observer.holds(store, key, ballot) || isAbsentAfterDelete(store, key, ballot, observer))
      )
        continue;
      return `${node} is missing ballot ${formatBallot(ballot)} of ${key}`;
    }
  }
  return undefined;
}

/** Whether a store has no record of a key that has since been deleted. */
function isAbsentAfterDelete({ image }: StoreView, key: string, ballot: Ballot, observer: ClusterObserver): boolean {
  if (image.registers.get(key)?.value !== undefined) return false;
  return [...observer.stores.values()].some((other) => {
    const register = other.image.registers.get(key);
    return (
      register?.value !== undefined && compareBallots(register.accepted, ballot) >= 0 && isTombstone(register.value)
    );
  });
}
