import { describe, expect, it } from "vitest";
import { EventDeduplicator } from "./deduplication.ts";
import type { Told } from "./source.ts";

let position = 0;

/** Parses "a=1" as a put at revision 1, "-a" as a deletion, and anything else as an event kind such as SYNCED. */
function parseEvent(text: string): Told {
  const [, deleted, key = deleted ?? "", revision = ""] = /^(?:-(\w+)|(\w+)=(\w+))$/.exec(text) ?? [];
  const kind = deleted === undefined ? (revision === "" ? (text as Told["kind"]) : "PUT") : "DELETE";
  return { kind, key, value: new Uint8Array(0), revision, version: 1, position: `p${++position}` };
}

function processEvents(deduplicator: EventDeduplicator, ...texts: readonly string[]): readonly string[] {
  const delivered = deduplicator.process(texts.map(parseEvent));
  return delivered.map(({ kind, key, revision }) =>
    kind === "PUT" ? `${key}=${revision}` : kind === "DELETE" ? `-${key}` : kind,
  );
}

describe("watch event deduplication", () => {
  it("delivers every change from the first node unchanged", () => {
    const deduplicator = new EventDeduplicator();
    expect(processEvents(deduplicator, "a=1", "b=1")).toEqual(["a=1", "b=1"]);
    expect(processEvents(deduplicator, "a=2", "-b", "SYNCED", "a=3", "PROGRESS", "-a", "a=4")).toEqual([
      "a=2",
      "-b",
      "SYNCED",
      "a=3",
      "-a",
      "a=4",
    ]);
  });

  it("delivers only the differences after a failover, including deletions, and no second SYNCED", () => {
    const deduplicator = new EventDeduplicator();
    processEvents(deduplicator, "a=1", "b=1", "c=1", "SYNCED");
    expect(processEvents(deduplicator, "RESET", "a=1", "c=2", "d=1")).toEqual([]);
    expect(processEvents(deduplicator, "SYNCED", "a=2")).toEqual(["-b", "c=2", "d=1", "a=2"]);
  });

  it("delivers no stale values if the new node lags behind the previous one", () => {
    const deduplicator = new EventDeduplicator();
    processEvents(deduplicator, "a=1", "b=1", "SYNCED", "a=2", "-b", "c=5");
    // The new node catches up with the delivered revisions and then passes them.
    expect(processEvents(deduplicator, "RESET", "a=1", "b=1", "c=4", "a=2", "-b", "c=5", "c=6", "SYNCED")).toEqual([
      "c=6",
    ]);
    expect(processEvents(deduplicator, "RESET", "a=1", "c=6", "-a", "SYNCED")).toEqual(["-a"]);
  });

  it("completes the initial values on another node if the first fails before SYNCED", () => {
    const deduplicator = new EventDeduplicator();
    expect(processEvents(deduplicator, "a=2", "b=1", "c=1", "-c")).toEqual(["a=2", "b=1", "c=1", "-c"]);
    expect(processEvents(deduplicator, "RESET", "a=1", "c=1", "d=1", "e=1")).toEqual(["d=1", "e=1"]);
    expect(processEvents(deduplicator, "a=2", "-c", "SYNCED")).toEqual(["-b", "SYNCED"]);
    expect(processEvents(deduplicator, "c=2")).toEqual(["c=2"]);
  });

  it("continues without a reset if the new node can resume from the last position", () => {
    const deduplicator = new EventDeduplicator();
    processEvents(deduplicator, "a=1", "b=1");
    const { position: before } = deduplicator;
    expect(before).toBe(`p${position}`);
    expect(processEvents(deduplicator, "c=1", "SYNCED", "-a", "SYNCED")).toEqual(["c=1", "SYNCED", "-a"]);
  });
});
