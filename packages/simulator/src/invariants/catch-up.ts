import { type Configuration, type Joint, type Member, supports } from "@quorate/membership";
import { isTombstone } from "@quorate/replica/internal";
import {
  type Ballot,
  type StoreId,
  compareBallots,
  formatBallot,
  isQuorum,
  maxBallot,
  quorumOf,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { type ClusterObserver, configurationKey, hasReachedEpoch } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { expectedDataQuorum, survivorOf, voterStores } from "./layout.ts";

/**
 * R5, R6, R9, W7: once a majority of a stable configuration's voters has adopted it, a majority stores, for every key,
 * at least the highest chosen ballot or a promise floor that covers it. Keys that were garbage-collected meanwhile
 * (R14) are exempt.
 */
export function catchUpIsComplete(): Invariant {
  const checked = new Set<number>();
  return {
    name: "after stable(N) a majority of N holds every chosen ballot",
    rule: "R5, R6, R9",
    onDurable: ({ links }, observer) => {
      const configuration = links.at(-1)?.configuration;
      if (configuration?.kind !== "stable" || checked.has(configuration.epoch)) return undefined;
      const members = voterStores(configuration.members);
      const quorum = quorumOf(members);
      const adopted = members.filter((id) => hasReachedEpoch(observer, id, configuration.epoch));
      if (!isQuorum(quorum, adopted)) return undefined;
      checked.add(configuration.epoch);
      // A voter that adopts this epoch after it was suspended lacks the writes that the remaining voter has accepted
      // since.
      const later = [...observer.links.values()].filter((link) => link.configuration.epoch > configuration.epoch);
      if (later.some((link) => survivorOf(link.configuration) !== undefined)) return undefined;
      for (const [key, ballot] of observer.chosen) {
        if (key === configurationKey || observer.isCollected(key, ballot)) continue;
        const holders = members.filter((id) => observer.holds(observer.stores.get(id), key, ballot));
        if (isQuorum(quorum, holders)) continue;
        const count = `${holders.length} of ${members.length} members`;
        return `at epoch ${configuration.epoch} only ${count} hold the chosen ballot ${formatBallot(ballot)} of ${key}`;
      }
      return undefined;
    },
  };
}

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
      if (observer.holds(store, key, ballot)) continue;
      // Having no value is as good as having the tombstone, even if the key was created again since.
      const isAbsent = store !== undefined && store.image.registers.get(key)?.value === undefined;
      if (isAbsent && compareBallots(deletedAt.get(key) ?? zeroBallot, ballot) >= 0) continue;
      return `${node} is missing ballot ${formatBallot(ballot)} of ${key}`;
    }
  }
  return undefined;
}

/**
 * R43: neither a copy nor the removal of other members gives an unchosen ballot a quorum, if reads would trust it. A
 * failover chooses the survivor's values (W5).
 */
export function oldBallotsOnAQuorumAreChosen(): Invariant {
  return {
    name: "a ballot from before a membership change is on a quorum only if it is chosen",
    rule: "R43",
    onDurable: ({ store: { configuration, image }, writes, links }, observer) => {
      if (configuration?.kind !== "stable" || !supports(configuration, "trustedBallots")) return undefined;
      if (survivorOf(configuration) !== undefined) return undefined;
      const keys = links.length > 0 ? [...image.registers.keys()] : writes.map(([key]) => key);
      return firstProblem(keys, (key) => {
        const ballot = image.registers.get(key)?.accepted ?? zeroBallot;
        if (key === configurationKey || !passesForChosen(observer, configuration, key, ballot)) return undefined;
        if (compareBallots(ballot, observer.possiblyChosen(key) ?? zeroBallot) <= 0) return undefined;
        return `a quorum of epoch ${configuration.epoch} holds ${formatBallot(ballot)} of ${key}, which is not chosen`;
      });
    },
  };
}

function passesForChosen(
  { stores }: ClusterObserver,
  configuration: Configuration,
  key: string,
  ballot: Ballot,
): boolean {
  const { since = 0, trustedSince = 1 } = configuration;
  if (ballot.epoch < trustedSince || ballot.epoch >= since) return false;
  const holders = [...stores.values()].filter(({ image }) =>
    sameBallot(image.registers.get(key)?.accepted ?? zeroBallot, ballot),
  );
  return isQuorum(
    expectedDataQuorum(configuration),
    holders.map(({ id }) => id),
  );
}

/**
 * R14, W6: a register is garbage-collected only if it is a tombstone that every voter stores at that ballot, or has
 * replaced with a promise floor or a later value. It is never removed in a joint configuration, or while a voter is
 * suspended.
 */
export function onlyReplicatedTombstonesAreCollected(): Invariant {
  return {
    name: "only what every member knows to be deleted is collected",
    rule: "R14, W6",
    onDurable: ({ store, writes, before }, observer) => {
      const { configuration } = store;
      // Within one batch, a removal may precede the adoption of the next configuration.
      if (configuration === undefined || configuration.epoch !== before.epoch) return undefined;
      for (const [key, previous, current] of writes) {
        if (current?.value !== undefined || previous?.value === undefined) continue;
        const what = `${store.node} collects ${formatBallot(previous.accepted)} of ${key}`;
        if (!isTombstone(previous.value)) return `${what}, which is not deleted`;
        if (configuration.kind === "joint") return `${what} in a joint configuration`;
        if (survivorOf(configuration) !== undefined) return `${what} while a voter is suspended`;
        const lacks = (id: StoreId) => !observer.holds(observer.stores.get(id), key, previous.accepted);
        const lacking = voterStores(configuration.members).find(lacks);
        if (lacking !== undefined) return `${what}, which store ${lacking} has not seen`;
      }
      return undefined;
    },
  };
}
