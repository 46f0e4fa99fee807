import { describe, expect, it } from "vitest";
import { queuedEvents } from "../limits.ts";
import { nodePlatform } from "../platform.ts";
import { EventDeduplicator, type DeliverableEvent } from "./deduplication.ts";
import { toKeyEvent } from "./events.ts";
import { createFollow } from "./followed.ts";
import { WatchEventQueue } from "./queue.ts";
import type { Told } from "./source.ts";
import { Watcher } from "./watcher.ts";
import type { Watch } from "./watches.ts";

/** Parses "a=1" as a put at revision 1, "-a" as a deletion, and a trailing "+" as `more`. */
function parseEvents(texts: string): Told[] {
  return texts.split(" ").map((text) => {
    const [, minus, key = "", revision = "", plus] = /^(-)?([a-z]+)=?(\d*)(\+)?$/.exec(text) ?? [];
    const kind = key === "" ? (text as Told["kind"]) : minus === undefined ? "PUT" : "DELETE";
    return { kind, key, revision, value: new Uint8Array(0), version: 1, position: "p", more: plus !== undefined };
  });
}

function formatEvents(events: readonly DeliverableEvent[]): string {
  const name = ({ kind, key, revision }: DeliverableEvent) =>
    ({ PUT: `${key}=${revision}`, DELETE: `-${key}`, SYNCED: kind })[kind];
  return events.map((one) => name(one) + (one.more === true ? "+" : "")).join(" ");
}

describe("a group of watch events that must be applied together (R32)", () => {
  it("is still terminated if its last event is dropped as a duplicate", () => {
    const deduplicator = new EventDeduplicator();
    deduplicator.process(parseEvents("a=1 b=1 SYNCED"));
    expect(formatEvents(deduplicator.process(parseEvents("a=2+ b=2+")))).toBe("a=2+");
    expect(formatEvents(deduplicator.process(parseEvents("-c")))).toBe("b=2");
  });

  it("continues with the differences after a failover", () => {
    const deduplicator = new EventDeduplicator();
    deduplicator.process(parseEvents("a=1 b=1 c=1 SYNCED"));
    expect(formatEvents(deduplicator.process(parseEvents("a=2+ RESET a=2 b=2")))).toBe("");
    expect(formatEvents(deduplicator.process(parseEvents("SYNCED")))).toBe("a=2+ -c+ b=2");
  });

  it("covers all unread events after a slow consumer's queue is compacted", () => {
    const queue = new WatchEventQueue();
    for (const one of parseEvents(`a=2+ b=2 c=1${" a=3".repeat(queuedEvents - 3)}`))
      queue.push(one as DeliverableEvent);
    expect(formatEvents(Array.from({ length: queue.length }, () => queue.shift() as DeliverableEvent))).toBe(
      "b=2+ c=1+ a=3",
    );
  });

  it("is applied in full by client.follow before any listener is called, as are the initial values", async () => {
    const source = { add: () => {}, remove: () => {}, trackProgress: () => {} };
    const options = { target: { prefix: "" }, timeoutMs: 60_000, signal: undefined, onEnd: () => {} };
    const watcher = new Watcher(source, { ...options, platform: nodePlatform, eventOf: toKeyEvent });
    const map = createFollow((() => watcher) as unknown as Watch)({ prefix: "" });
    const seen: string[] = [];
    map.on("change", ({ key, more }) => {
      seen.push(`${key}${more ? "+" : ""}: ${[...map].map(([name, { revision }]) => name + revision).join(" ")}`);
    });
    watcher.receive(parseEvents("a=1 b=1 SYNCED -a+ b=2+ c=1 b=3 b=4+ c=2+"));
    watcher.end(undefined);
    await map.closed;
    expect(seen).toEqual(["a+: a1 b1", "b: a1 b1", "a+: b2 c1", "b+: b2 c1", "c: b2 c1", "b: b3 c1"]);
  });
});
