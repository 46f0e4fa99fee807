import type { Ballot, ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { WatchEvent } from "../api/watching.ts";
import { View } from "./view.ts";
import { Watcher } from "./watcher.ts";

/** A payload that fills a batch of events. */
const large = new Uint8Array(1024 ** 2);

function createWatchedRange() {
  let position = 0;
  const view = new View(() => ++position);
  const write = (key: string, payload: Uint8Array | undefined): void => {
    const ballot: Ballot = { epoch: 1, counter: position + 1, proposer: "p" as ProposerId };
    view.learn(key, { accepted: ballot, content: { ballot, index: 0, version: 1, payload } }, position);
  };
  const watch = (after: number): Watcher =>
    new Watcher({
      rangeLearner: { view, requestProgress: (grant) => grant() },
      keysOnly: false,
      after,
      formatPosition: String,
      loadPayload: () => Promise.resolve(undefined),
      onClose: () => {},
    });
  /** Deletes "a" twice, with the end of a batch between the first deletion and the key's next write. */
  const deleteTwice = (): void => {
    write("a", undefined);
    write("b", large);
    write("a", Uint8Array.of(2));
    write("a", undefined);
    write("c", Uint8Array.of(1));
  };
  write("a", Uint8Array.of(1));
  return { view, write, watch, deleteTwice };
}

async function nextEvents(watcher: Watcher): Promise<readonly string[]> {
  const formatEvent = (event: WatchEvent) => ("key" in event ? `${event.kind} ${event.key}` : event.kind);
  return ((await watcher.next()) ?? []).map(formatEvent);
}

describe("a key that is deleted, recreated and deleted again (R22)", () => {
  it("is reported as deleted if a batch ended after the first deletion", async () => {
    const { write, watch, deleteTwice } = createWatchedRange();
    const watcher = watch(0);
    expect(await nextEvents(watcher)).toEqual(["put a", "synced"]);
    deleteTwice();
    expect(await nextEvents(watcher)).toEqual(["put b"]);
    expect(await nextEvents(watcher)).toEqual(["delete a", "put c"]);
    write("a", Uint8Array.of(3));
    write("a", undefined);
    write("c", Uint8Array.of(2));
    expect(await nextEvents(watcher)).toEqual(["put c"]);
  });

  it("is reported as deleted to a watch that resumes after the first deletion", async () => {
    const { view, watch, deleteTwice } = createWatchedRange();
    deleteTwice();
    expect(await nextEvents(watch(view.get("b")?.at ?? 0))).toEqual(["delete a", "put c", "synced"]);
  });

  it("is not reported to a watch that starts afterwards", async () => {
    const { watch, deleteTwice } = createWatchedRange();
    deleteTwice();
    const watcher = watch(0);
    expect([...(await nextEvents(watcher)), ...(await nextEvents(watcher))]).toEqual(["put b", "put c", "synced"]);
  });
});
