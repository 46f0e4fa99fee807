import {
  type Ballot,
  type Register,
  compareBallots,
  formatBallot,
  isZeroBallot,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import type { Write } from "../world/disk.ts";
import {
  type DurableStep,
  type StoreView,
  type ClusterObserver,
  configurationKey,
  promiseOf,
} from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { requestedBallotsOf } from "./proposed-values.ts";

/**
 * R1, R2, R4, R7: a requested ballot belongs to its frame's epoch, and a store promises or accepts only ballots of its
 * adopted epoch. The exception is a value copied from another store that accepted it: in a joint configuration
 * regardless of promises (R7), otherwise never below a promise or the floor (R29).
 */
export function votesMatchAdoptedEpoch(): Invariant {
  return {
    name: "votes belong to the adopted epoch",
    rule: "R1, R2, R4, R7, R29",
    onDurable: (step, observer) => {
      const { store, writes, before } = step;
      const adopted = store.configuration?.epoch ?? 0;
      for (const write of writes) {
        const [key, previous, current] = write;
        // Adoption writes a configuration at the ballot it was chosen at, which may be of any earlier epoch.
        if (current === undefined || key === configurationKey) continue;
        if (isCatchUpCopy(step, write, observer)) continue;
        const promised = promiseOf(previous, before.floor);
        const isAccepted =
          !isZeroBallot(current.accepted) && !sameBallot(current.accepted, previous?.accepted ?? zeroBallot);
        if (isAccepted && compareBallots(current.accepted, promised) < 0) {
          return `${store.node} accepted ${formatBallot(current.accepted)} of ${key} below its promise of ${formatBallot(promised)}`;
        }
        if (isAccepted && isRepairWrite(step, write, observer)) continue;
        for (const part of ["promised", "accepted"] as const) {
          const ballot = current[part];
          if (isZeroBallot(ballot) || sameBallot(ballot, previous?.[part] ?? zeroBallot)) continue;
          if (ballot.epoch >= before.epoch && ballot.epoch <= adopted) continue;
          const span = before.epoch === adopted ? adopted : `${before.epoch} to ${adopted}`;
          return `${store.node} ${part} ${formatBallot(ballot)} of ${key} at epoch ${span}`;
        }
      }
      return undefined;
    },
    onSent: ({ epoch, messages, from }) => {
      for (const { body } of messages) {
        for (const { key, ballot } of requestedBallotsOf(body)) {
          if (ballot.epoch === epoch) continue;
          return `${from.node} sent ballot ${formatBallot(ballot)} of ${key} in a frame of epoch ${epoch}`;
        }
      }
      return undefined;
    },
  };
}

/** Whether a new register may have inherited its promise from memory, where it can outlast an epoch (M13). */
function isPromiseFromMemory({ ceiling }: StoreView, previous: Register | undefined, promised: Ballot): boolean {
  return previous === undefined && compareBallots(promised, ceiling) <= 0;
}

/** Whether a write repaired a missed value without making a new promise. */
function isRepairWrite({ before }: DurableStep, [key, previous, current]: Write, observer: ClusterObserver): boolean {
  if (current === undefined || !observer.wasAccepted(key, current.accepted)) return false;
  // The same batch may contain a promise of the current epoch.
  const kept = [promiseOf(previous, before.floor), current.accepted];
  return current.promised.epoch >= before.epoch || kept.some((ballot) => sameBallot(current.promised, ballot));
}

/**
 * Whether a write is a catch-up copy, in a joint configuration, of a value from an older epoch, with no new promise.
 */
function isCatchUpCopy(
  { store, before }: DurableStep,
  [key, previous, current]: Write,
  observer: ClusterObserver,
): boolean {
  const { configuration } = store;
  const wasJoint = observer.links.get(before.epoch)?.configuration.kind === "joint";
  if (current === undefined || !(wasJoint || configuration?.kind === "joint")) return false;
  const { promised, accepted } = current;
  // A copy may be in the same batch that adopts the joint configuration.
  const epoch = configuration?.kind === "joint" ? configuration.epoch : before.epoch;
  if (isZeroBallot(accepted) || accepted.epoch >= epoch || !observer.wasAccepted(key, accepted)) return false;
  if (isPromiseFromMemory(store, previous, promised)) return true;
  const kept = [promiseOf(previous, before.floor), store.floor, accepted];
  return promised.epoch >= before.epoch || kept.some((ballot) => sameBallot(promised, ballot));
}
