import type { ResponseBody, Copies, RequestBody, PeerResponse } from "@quorate/replica";
import { type Ballot, type Commit, compareBallots, formatBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { type StoreView, type ClusterObserver, configurationKey, promiseOf } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { proposedValuesOf, requestedBallotsOf } from "./proposed-values.ts";

/** R18, M3, M13: all state that a response depends on is durable on the store's disk before the response is sent. */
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
  const lacksAccepted = (ballot: Ballot) => findUnsyncedValue(store, key, ballot, observer);
  switch (response.kind) {
    case "promised":
    case "promisedAll": {
      const reports = response.kind === "promised" ? [response] : response.reports;
      return firstProblem(requestedBallotsOf(request).entries(), ([at, asked]) => {
        const accepted = reports[at]?.accepted ?? zeroBallot;
        return (
          findUnsyncedPromise(store, asked.key, asked.ballot) ?? findUnsyncedValue(store, asked.key, accepted, observer)
        );
      });
    }
    case "accepted": {
      const next = response.nextPromised && "next" in request ? request.next : undefined;
      return firstProblem(
        proposedValuesOf(request),
        (asked) =>
          (next && findUnsyncedPromise(store, asked.key, next)) ??
          findUnsyncedValue(store, asked.key, asked.ballot, observer),
      );
    }
    case "committed":
      return request.kind === "commit" ? findUnsyncedMark(store, request, observer) : undefined;
    case "conflict": {
      // A ticket is not a promise, and stays in memory (R39).
      if (observer.tickets.has(formatBallot(response.highest))) return undefined;
      // The reported promise may be that of any key of the request.
      const keys = "keys" in request ? request.keys : [key];
      const lacking = keys.map((each) => findUnsyncedPromise(store, each, response.highest));
      if (lacking.includes(undefined)) return undefined;
      // A process also reserves keys at its own store when none of its notices is sent.
      return observer.isUnsentBallotOf(store.id, response.highest) ? undefined : lacking[0];
    }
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

/** The ceiling stands in for the promise of a key that has no register (M13). */
function findUnsyncedPromise({ image, floor, ceiling }: StoreView, key: string, ballot: Ballot): string | undefined {
  const durable = promiseOf(image.registers.get(key), maxBallot(floor, ceiling));
  return compareBallots(durable, ballot) < 0 ? `the promise of ${formatBallot(ballot)} for ${key}` : undefined;
}

function findUnsyncedValue(
  store: StoreView,
  key: string,
  ballot: Ballot,
  observer: ClusterObserver,
): string | undefined {
  return observer.holds(store, key, ballot) ? undefined : `the acceptance of ${formatBallot(ballot)} of ${key}`;
}

/** A store that acknowledges a commit must have accepted the proposal, and marked or deleted its record (M3). */
function findUnsyncedMark(store: StoreView, commit: Commit, observer: ClusterObserver): string | undefined {
  const { transactions } = observer;
  const record = store.records.get(commit.id);
  const isUnmarked =
    record?.previous !== undefined && transactions.proposalOf(record) === transactions.proposalOf(commit);
  return isUnmarked ? `the committed mark of ${commit.id}` : findUnsyncedCopy(store, commit, [], observer);
}

function findUnsyncedCopy(
  store: StoreView,
  { keys, ballots }: Pick<Copies, "keys" | "ballots">,
  rejected: readonly string[],
  observer: ClusterObserver,
): string | undefined {
  return firstProblem(keys.entries(), ([index, key]) => {
    const ballot = ballots[index];
    if (ballot === undefined || rejected.includes(key) || observer.holds(store, key, ballot)) return undefined;
    return `the copy of ${formatBallot(ballot)} of ${key}`;
  });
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
