import { isReserved } from "@quorate/replica/internal";
import {
  type Ballot,
  type StoreId,
  absurdJump,
  compareBallots,
  formatBallot,
  isZeroBallot,
  maxBallot,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { configurationKey, promiseOf } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { proposedValuesOf, requestedBallotsOf } from "./proposed-values.ts";

/** R15, R1: each ballot of a key has exactly one value, both in messages and on disks. */
export function oneValuePerBallot(): Invariant {
  const values = new Map<string, Uint8Array>();
  // A fast path by key: all members of a round send and write the same ballot and value.
  const last = new Map<string, { readonly ballot: Ballot; readonly value: Uint8Array }>();
  const checkValue = (key: string, ballot: Ballot, value: Uint8Array | undefined): string | undefined => {
    if (value === undefined || isZeroBallot(ballot)) return undefined;
    const latest = last.get(key);
    if (latest !== undefined && latest.value === value && sameBallot(latest.ballot, ballot)) return undefined;
    const name = `${formatBallot(ballot)} of ${key}`;
    const known = values.getOrInsert(name, value);
    if (known !== value && !sameBytes(known, value)) return `ballot ${name} carries two values`;
    last.set(key, { ballot, value });
    return undefined;
  };
  return {
    name: "one value per ballot",
    rule: "R15, R1",
    onDurable: ({ writes }) =>
      firstProblem(writes, ([key, , after]) => after && checkValue(key, after.accepted, after.value)),
    onSent: ({ messages }) =>
      firstProblem(messages, ({ body }) => {
        if (body.kind !== "fill")
          return firstProblem(proposedValuesOf(body), ({ key, ballot, value }) => checkValue(key, ballot, value));
        const { keys, ballots, values: copies } = body.copies;
        return firstProblem(keys.entries(), ([index, key]) =>
          checkValue(key, ballots[index] ?? zeroBallot, copies[index]),
        );
      }),
  };
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}

/** The acceptor's rule, R14 and M13: a store's promises, accepted ballots, floor and ceiling never decrease. */
export function promisesNeverDecrease(): Invariant {
  return {
    name: "promises and floors never fall",
    rule: "Acceptor, R14, M13",
    onDurable: ({ store, writes, before }) => {
      for (const part of ["floor", "ceiling"] as const) {
        if (compareBallots(store[part], before[part]) < 0)
          return `the ${part} of ${store.node} fell from ${formatBallot(before[part])} to ${formatBallot(store[part])}`;
      }
      for (const [key, previous, current] of writes) {
        const [promised, now] = [promiseOf(previous, before.floor), promiseOf(current, store.floor)];
        // A recreated register must carry its earlier promise.
        if (compareBallots(now, promised) < 0) {
          return `the promise of ${key} on ${store.node} fell from ${formatBallot(promised)} to ${formatBallot(now)}`;
        }
        const accepted = previous?.accepted ?? zeroBallot;
        // The promise floor stands in for a garbage-collected value, even if a new promise followed in the same batch.
        if (current !== undefined && compareBallots(maxBallot(current.accepted, store.floor), accepted) < 0) {
          return `the accepted ballot of ${key} on ${store.node} fell below ${formatBallot(accepted)}`;
        }
      }
      return undefined;
    },
  };
}

/**
 * M13: a store never promises or accepts below a promise that it has reported for an absent key, even if it has since
 * restarted or discarded that promise. Only a value that the other stores have chosen may pass it. The promises of stored
 * registers are checked on the disk.
 */
export function reportedPromisesAreKept(): Invariant {
  /** The highest promise that each store has reported without storing a register, by key. */
  const reported = new Map<StoreId, Map<string, Ballot>>();
  /**
   * The prepares that arrived after such a report, by sender, attempt and store. The order of the responses does not
   * show this, because one batch responds on several connections.
   */
  const preempted = new Map<string, string>();
  return {
    name: "a reported promise is kept",
    rule: "M13",
    onArrived: ({ from, messages }, { id }) => {
      for (const { body, attempt } of messages) {
        if (body.kind !== "prepare" && body.kind !== "prepareAll") continue;
        for (const { key, ballot } of requestedBallotsOf(body)) {
          const promised = reported.get(id)?.get(key);
          if (promised === undefined || compareBallots(ballot, promised) > 0) continue;
          const what = `${formatBallot(ballot)} for ${key} after it reported ${formatBallot(promised)}`;
          preempted.set(`${from.process} ${attempt} ${id}`, what);
        }
      }
    },
    onSent: ({ from, messages }, observer) => {
      for (const message of messages) {
        const { body, attempt } = message;
        if (message.kind !== "answer" || (body.kind !== "promised" && body.kind !== "promisedAll")) continue;
        const what = preempted.size === 0 ? undefined : preempted.get(`${message.process} ${attempt} ${from.store}`);
        if (what !== undefined) return `${from.node} promised ${what}`;
        const request = observer.questionOf(message.process, attempt);
        for (const { key, ballot } of request === undefined ? [] : requestedBallotsOf(request)) {
          if (key === configurationKey || observer.stores.get(from.store)?.image.registers.has(key) === true) continue;
          const promises = reported.getOrInsertComputed(from.store, () => new Map<string, Ballot>());
          promises.set(key, maxBallot(promises.get(key) ?? zeroBallot, ballot));
        }
      }
      return undefined;
    },
    onDurable: ({ store, writes, before }, observer) =>
      firstProblem(writes, ([key, previous, current]) => {
        const promised = previous === undefined ? reported.get(store.id)?.get(key) : undefined;
        if (promised === undefined || current === undefined) return undefined;
        const what = `${store.node} reported a promise of ${formatBallot(promised)} for ${key}`;
        if (compareBallots(promiseOf(current, store.floor), promised) < 0)
          return `${what}, but its new register has ${formatBallot(current.promised)}`;
        if (current.value === undefined || compareBallots(current.accepted, promised) >= 0) return undefined;
        if (observer.isChosenWithout(store.id, key, current.accepted)) return undefined;
        // A catch-up copies values of earlier epochs regardless of promises (R7).
        const joint = [store.configuration, observer.links.get(before.epoch)?.configuration].find(
          (each) => each?.kind === "joint",
        );
        return current.accepted.epoch < (joint?.epoch ?? 0)
          ? undefined
          : `${what}, but accepted ${formatBallot(current.accepted)}`;
      }),
  };
}

/**
 * R20 and the configuration rules: ballot counters stay far from overflow, and listings never include a reserved key.
 */
export function framesAreValid(): Invariant {
  return {
    name: "counters and listings are sound",
    rule: "R20, Configurations",
    onSent: ({ from, messages }) => {
      for (const { body } of messages) {
        for (const { ballot } of requestedBallotsOf(body)) {
          if (ballot.counter >= absurdJump)
            return `${from.node} used the implausibly large ballot counter ${ballot.counter}`;
        }
        const isPage = body.kind === "page" || body.kind === "scanned";
        if (isPage && body.page.keys.some(isReserved)) return `${from.node} lists a reserved key`;
      }
      return undefined;
    },
  };
}
