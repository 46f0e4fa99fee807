import type { ResponseBody, Copies, RequestBody, PeerResponse } from "@quorate/replica";
import { type Ballot, compareBallots, formatBallot } from "@quorate/synod";
import { type StoreView, type ClusterObserver, configurationKey, promiseOf } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

/** R18: all state that a response depends on is durable on the store's disk before the response is sent. */
export function durableBeforeResponse(): Invariant {
  return {
    name: "no answer before its sync",
    rule: "R18",
    onSent: (frame, observer, isOlder) => {
      const store = observer.stores.get(frame.from.store);
      // Another invariant checks responses from a rolled-back disk.
      if (isOlder) return undefined;
      if (store === undefined)
        return `${frame.from.node} sent a frame as store ${frame.from.store}, which is not on any disk`;
      if (frame.durable > store.image.sequence) {
        return `${store.node} reported batch ${frame.durable} as durable, but its disk ends at batch ${store.image.sequence}`;
      }
      for (const message of frame.messages) {
        if (message.kind !== "answer") continue;
        const request = observer.questionOf(message.process, message.attempt);
        const lacking = request && findUnsyncedState(store, request, message.body, observer);
        if (lacking !== undefined) return `${store.node} responded ${message.body.kind} before ${lacking} was durable`;
      }
      return undefined;
    },
  };
}

function findUnsyncedState(
  store: StoreView,
  request: RequestBody,
  response: PeerResponse["body"],
  observer: ClusterObserver,
): string | undefined {
  const key = "key" in request ? request.key : configurationKey;
  const register = store.image.registers.get(key);
  const lacksPromise = (ballot: Ballot) =>
    compareBallots(promiseOf(register, store.floor), ballot) < 0
      ? `the promise of ${formatBallot(ballot)} for ${key}`
      : undefined;
  const lacksAccepted = (ballot: Ballot) =>
    observer.holds(store, key, ballot) ? undefined : `the acceptance of ${formatBallot(ballot)} of ${key}`;
  switch (response.kind) {
    case "promised":
      return (
        (request.kind === "prepare" ? lacksPromise(request.ballot) : undefined) ?? lacksAccepted(response.accepted)
      );
    case "accepted": {
      if (request.kind !== "accept") return undefined;
      const next = response.nextPromised && request.next !== undefined ? lacksPromise(request.next) : undefined;
      return next ?? lacksAccepted(request.ballot);
    }
    case "conflict":
      return lacksPromise(response.highest);
    case "observed":
      return lacksAccepted(response.accepted);
    case "confirmed":
      return request.kind === "confirm" ? lacksAccepted(request.ballot) : undefined;
    case "collected":
      return request.kind === "collect" && compareBallots(store.floor, request.ballot) < 0
        ? `the floor ${formatBallot(request.ballot)} that the removal of ${key} leaves`
        : undefined;
    case "installed":
      return request.kind === "install" ? lacksAccepted(request.link.ballot) : undefined;
    case "filled":
      return request.kind === "fill" ? findUnsyncedCopy(store, request.copies, response.refused, observer) : undefined;
    case "scanned":
      return findUnsyncedCopy(store, response.page, [], observer);
    default:
      return findUnsyncedMembershipState(store, request, response);
  }
}

function findUnsyncedCopy(
  store: StoreView,
  { keys, ballots }: Pick<Copies, "keys" | "ballots">,
  rejected: readonly string[],
  observer: ClusterObserver,
): string | undefined {
  for (const [index, key] of keys.entries()) {
    const ballot = ballots[index];
    if (ballot === undefined || rejected.includes(key) || observer.holds(store, key, ballot)) continue;
    return `the copy of ${formatBallot(ballot)} of ${key}`;
  }
  return undefined;
}

function findUnsyncedMembershipState(
  store: StoreView,
  request: RequestBody,
  response: ResponseBody,
): string | undefined {
  const adopted = store.configuration?.epoch ?? 0;
  switch (response.kind) {
    case "adopted":
      return response.epoch > adopted ? `the adoption of epoch ${response.epoch}` : undefined;
    case "reserved":
      return request.kind === "reserve" && store.token !== request.token && adopted === 0
        ? `the reservation for ${request.token}`
        : undefined;
    case "refused": {
      const epoch = response.why === "behind" ? response.epoch : 0;
      const last = response.why === "stale" ? (response.links.at(-1)?.configuration.epoch ?? 0) : epoch;
      return last > adopted ? `the adoption of epoch ${last}` : undefined;
    }
    default:
      return undefined;
  }
}
