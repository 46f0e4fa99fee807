import { getOrInsert } from "@quorate/primitives";
import { type Ballot, type StoreId, compareBallots, formatBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { configurationKey, promiseOf } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { requestedBallotsOf } from "./proposed-values.ts";

/**
 * M13: a store never promises or accepts below a promise that it has reported for an absent key, even if it has since
 * restarted or discarded that promise. The promises of stored registers are checked on the disk.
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
          const promises = getOrInsert(reported, from.store, () => new Map<string, Ballot>());
          promises.set(key, maxBallot(promises.get(key) ?? zeroBallot, ballot));
        }
      }
      return undefined;
    },
    onDurable: ({ store, writes, before }, { links }) =>
      firstProblem(writes, ([key, previous, current]) => {
        const promised = previous === undefined ? reported.get(store.id)?.get(key) : undefined;
        if (promised === undefined || current === undefined) return undefined;
        const what = `${store.node} reported a promise of ${formatBallot(promised)} for ${key}`;
        if (compareBallots(promiseOf(current, store.floor), promised) < 0)
          return `${what}, but its new register has ${formatBallot(current.promised)}`;
        if (current.value === undefined || compareBallots(current.accepted, promised) >= 0) return undefined;
        // A catch-up copies values of earlier epochs regardless of promises (R7).
        const joint = [store.configuration, links.get(before.epoch)?.configuration].find(
          (each) => each?.kind === "joint",
        );
        return current.accepted.epoch < (joint?.epoch ?? 0)
          ? undefined
          : `${what}, but accepted ${formatBallot(current.accepted)}`;
      }),
  };
}
