import type { Frame } from "@quorate/replica";
import {
  type Ballot,
  type Register,
  type StoreId,
  compareBallots,
  formatBallot,
  isZeroBallot,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import type { Write } from "../world/disk.ts";
import {
  type ClusterObserver,
  type DurableStep,
  type StoreView,
  configurationKey,
  includesStore,
  promiseOf,
} from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { requestedBallotsOf } from "./proposed-values.ts";
import { isRegisterResponse } from "./register-response.ts";

/**
 * R1, R2, R4, R7: a requested ballot belongs to its frame's epoch, and a store promises or accepts only ballots of its
 * adopted epoch. The exception is a value copied from another store that accepted it: in a joint configuration
 * regardless of promises (R7), otherwise never below the floor, nor below a promise unless it is chosen (R29, M13).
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
        const isBelow = isAccepted && compareBallots(current.accepted, promised) < 0;
        if (isBelow && !isChosenCopy(step, write, observer)) {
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

/** Whether an absent key has taken a value above the floor that the other stores have chosen (M13). */
function isChosenCopy(
  { store, before }: DurableStep,
  [key, previous, current]: Write,
  observer: ClusterObserver,
): boolean {
  if (current === undefined || previous?.value !== undefined) return false;
  return (
    compareBallots(current.accepted, before.floor) > 0 && observer.isChosenWithout(store.id, key, current.accepted)
  );
}

/** Whether a new register may have inherited its promise from memory, where it can outlast an epoch (M13). */
function isPromiseFromMemory({ ceiling }: StoreView, previous: Register | undefined, promised: Ballot): boolean {
  return previous === undefined && compareBallots(promised, ceiling) <= 0;
}

/** Whether a write repaired a missed value without making a new promise. */
function isRepairWrite(
  { store, before }: DurableStep,
  [key, previous, current]: Write,
  observer: ClusterObserver,
): boolean {
  if (current === undefined || !observer.wasAccepted(key, current.accepted)) return false;
  if (isPromiseFromMemory(store, previous, current.promised)) return true;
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

/**
 * R2, R5: a store responds about its registers only in the epoch that it has durably adopted. It serves neither a
 * request that arrived after it adopted a later epoch, nor a page of an epoch that it has not adopted yet.
 */
export function responsesMatchAdoptedEpoch(): Invariant {
  /** Requests that reached a store in a later epoch, by sender, attempt and store. */
  const late = new Set<string>();
  /**
   * Frames that arrived before their store adopted a later epoch, with that store. Their requests may still be answered
   * after the adoption.
   */
  const inTime = new WeakMap<Frame, StoreId>();
  /**
   * Heartbeats that arrived before their store adopted a later epoch. They reuse one attempt number, so a response may
   * belong to any of them.
   */
  const heartbeats = new Set<string>();
  return {
    name: "answers belong to the adopted epoch",
    rule: "R2, R5",
    onArrived: (frame, { id, configuration }) => {
      const { from, epoch, messages } = frame;
      if (epoch >= (configuration?.epoch ?? 0)) {
        for (const { body, attempt } of messages) {
          if (body.kind === "read" && body.key === configurationKey) heartbeats.add(`${from.process} ${attempt} ${id}`);
        }
        return void inTime.set(frame, id);
      }
      // A duplicate of a frame that was already processed, in the same batch as the adoption (R4).
      if (inTime.get(frame) === id) return;
      for (const { kind, attempt, body } of messages) {
        const request = `${from.process} ${attempt} ${id}${renewalOf(body)}`;
        if (kind === "question" && !heartbeats.has(request)) late.add(request);
      }
    },
    onSent: ({ from, epoch, messages }, observer) => {
      const adopted = observer.stores.get(from.store)?.configuration?.epoch ?? 0;
      for (const message of messages) {
        if (!isRegisterResponse(message)) continue;
        // Saved data belongs to its snapshot's epoch, regardless of the current one.
        if (readsSavedData(observer.questionOf(message.process, message.attempt))) continue;
        const isLate = late.has(`${message.process} ${message.attempt} ${from.store}${renewalOf(message.body)}`);
        if (epoch > adopted || isLate)
          return `${from.node} responded ${message.body.kind} for epoch ${epoch}, but its adopted epoch is ${adopted}`;
      }
      return undefined;
    },
  };
}

/** The renewals of a subscription share one attempt number, and each notification names the last one served. */
function renewalOf(body: Frame["messages"][number]["body"]): string {
  return body.kind === "follow" || body.kind === "told" ? ` ${body.number}` : "";
}

/** R12, R19: a store votes only in a configuration that includes it, and never after losing a batch that a peer saw. */
export function onlyMembersVote(): Invariant {
  return {
    name: "only members vote",
    rule: "R12, R19",
    onSent: (frame, observer, isOlder) => {
      const { from, epoch, messages } = frame;
      for (const message of messages) {
        if (!isRegisterResponse(message)) continue;
        // Saved data is not a vote, and a member that has since been removed still serves it.
        if (readsSavedData(observer.questionOf(message.process, message.attempt))) continue;
        const { body } = message;
        if (isOlder) return `${from.node} responded ${body.kind} from a disk that was rolled back`;
        const configuration = observer.links.get(epoch)?.configuration;
        if (configuration === undefined)
          return `${from.node} responded ${body.kind} at epoch ${epoch}, which no store has adopted`;
        if (configuration.id !== frame.configuration)
          return `${from.node} voted in a configuration other than the one chosen for epoch ${epoch}`;
        if (!includesStore(configuration, from.store)) {
          return `${from.node} responded ${body.kind} at epoch ${epoch}, in which its store is not a member`;
        }
      }
      return undefined;
    },
  };
}

/** Whether a request reads the snapshot of a backup (R25) or the view of a list (L8). */
function readsSavedData(request: { readonly kind: string } | undefined): boolean {
  return request?.kind === "cut" || request?.kind === "view";
}
