import type { Frame } from "@quorate/replica";
import { frameWith } from "@quorate/replica/testing";
import type { ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type StoreView, ClusterObserver } from "./cluster-observer.ts";
import { responsesMatchAdoptedEpoch } from "./epochs.ts";
import { ballot } from "./invariant-harness.test-support.ts";

const requester = "asker" as ProposerId;
const store = "store" as StoreId;

function frameAtEpoch(epoch: number, ...messages: Frame["messages"]): Frame {
  const base = frameWith(messages);
  return { ...base, epoch, from: { ...base.from, store, process: requester } };
}

const prepare = () =>
  frameAtEpoch(3, { kind: "question", attempt: 9, body: { kind: "prepare", key: "k", ballot: ballot(3, 1) } });
const rejection = frameAtEpoch(3, {
  kind: "answer",
  attempt: 9,
  process: requester,
  body: { kind: "conflict", highest: ballot(3, 5) },
});

/** Returns the view of a store that has adopted this epoch. */
const storeAtEpoch = (epoch: number): StoreView => ({ id: store, configuration: { epoch } }) as unknown as StoreView;

describe("invariant: responses belong to the adopted epoch", () => {
  it("reports a response to a request that arrived after the store adopted a later epoch", () => {
    const invariant = responsesMatchAdoptedEpoch();
    invariant.onArrived?.(prepare(), storeAtEpoch(4));
    expect(invariant.onSent?.(rejection, new ClusterObserver(), false)).toContain("responded conflict for epoch 3");
  });

  it("reports a notification only if the renewal that it names arrived after the adoption", () => {
    const [invariant, observer] = [responsesMatchAdoptedEpoch(), new ClusterObserver()];
    observer.stores.set(store, storeAtEpoch(4));
    const renewal = { kind: "follow", from: "a", end: "b", number: 2 } as const;
    invariant.onArrived?.(frameAtEpoch(3, { kind: "question", attempt: 9, body: renewal }), storeAtEpoch(4));
    const notify = (number: number) => {
      const body = { kind: "told", number, after: 0, upTo: 0, keys: [], ballots: [] } as const;
      const frame = frameAtEpoch(3, { kind: "answer", attempt: 9, process: requester, body });
      return invariant.onSent?.(frame, observer, false);
    };
    expect(notify(1)).toBeUndefined();
    expect(notify(2)).toContain("responded told for epoch 3");
  });

  it("allows a response to a request that arrived before the adoption, even if a duplicate arrived after it", () => {
    const invariant = responsesMatchAdoptedEpoch();
    const request = prepare();
    const observer = new ClusterObserver();
    observer.stores.set(store, storeAtEpoch(4));
    invariant.onArrived?.(request, storeAtEpoch(3));
    invariant.onArrived?.(request, storeAtEpoch(4));
    expect(invariant.onSent?.(rejection, observer, false)).toBeUndefined();
  });
});
