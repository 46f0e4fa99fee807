import type { Joint, Member } from "@quorate/membership";
import { isTombstone } from "@quorate/replica/steps";
import { type Ballot, compareBallots, formatBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { type ClusterObserver, configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { voterStores } from "./layout.ts";

/**
 * R31: once any store adopts the new set, every added or returning voter has, for every key, at least the value that was chosen
 * when the joint phase began, unless the change set `allowDegraded`. Keys deleted or collected meanwhile are exempt.
 */
export function newVotersHaveAllData(): Invariant {
  /** The chosen ballots at the start of each joint epoch. */
  const chosenAtJointStart = new Map<number, ReadonlyMap<string, Ballot>>();
  /** The highest ballot at which any store held a tombstone, by key. */
  const deletedAt = new Map<string, Ballot>();
  /** The latest epoch checked. Stores that adopt earlier epochs afterwards need no new check. */
  let lastEpoch = 0;
  return {
    name: "a committed change leaves every newcomer holding every register, unless asked otherwise",
    rule: "R31",
    onDurable: ({ links, writes }, observer) => {
      for (const [key, , current] of writes) {
        if (current?.value === undefined || !isTombstone(current.value)) continue;
        deletedAt.set(key, maxBallot(current.accepted, deletedAt.get(key) ?? zeroBallot));
      }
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
        const problem = findMissingValue(joint, chosen, deletedAt, observer);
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
  deletedAt: ReadonlyMap<string, Ballot>,
  observer: ClusterObserver,
): string | undefined {
  for (const { node, store: id } of newVotersOf(joint)) {
    const store = observer.stores.get(id);
    for (const [key, ballot] of chosen) {
      if (key === configurationKey || observer.isCollected(key, ballot)) continue;
      if (store !== undefined && observer.holds(store, key, ballot)) continue;
      // Having no value is as good as having the tombstone, even if the key was created again since.
      const isAbsent = store !== undefined && store.image.registers.get(key)?.value === undefined;
      if (isAbsent && compareBallots(deletedAt.get(key) ?? zeroBallot, ballot) >= 0) continue;
      return `${node} is missing ballot ${formatBallot(ballot)} of ${key}`;
    }
  }
  return undefined;
}
