import { type Client, type KeyEvent, type Watching, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { expect } from "vitest";

const KEYS = 20;

/** Writes increasing numbers to a fixed set of keys, and occasionally deletes one. */
export function startWriting(client: Client) {
  const held = new Map<string, number | undefined>();
  let [isOver, turn] = [false, 0];
  const done = (async () => {
    while (!isOver) {
      const key = `w/${turn % KEYS}`;
      if (turn % 7 === 3) await client.delete(key);
      else await client.put(key, String(turn));
      held.set(key, turn % 7 === 3 ? undefined : turn);
      turn++;
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  })();
  return {
    stop: async () => {
      isOver = true;
      await done;
      return new Map([...held].filter(([, number]) => number !== undefined));
    },
  };
}

/** Consumes watch events until the end marker is written, and records duplicate or out-of-order events. */
export function startWatchChecker(watching: Watching<KeyEvent>) {
  const held = new Map<string, number>();
  const highest = new Map<string, number>();
  const violations: string[] = [];
  let [lastAt, longestMs, events] = [performance.now(), 0, 0];
  const checkEvent = (event: KeyEvent): void => {
    const now = performance.now();
    longestMs = Math.max(longestMs, now - lastAt);
    lastAt = now;
    events++;
    if (event.type === "delete" && !held.delete(event.key)) violations.push(`${event.key} is deleted twice`);
    if (event.type !== "put") return;
    const number = Number(Buffer.from(event.value).toString());
    if (number <= (highest.get(event.key) ?? -1))
      violations.push(`${event.key}=${number} after ${highest.get(event.key)}`);
    highest.set(event.key, number);
    held.set(event.key, number);
  };
  const over = (async () => {
    for await (const event of watching) {
      if (event.type === "put" && event.key === "w/end") return;
      checkEvent(event);
    }
  })();
  return {
    over,
    held,
    wrong: violations,
    events: () => events,
    /** Returns the longest time without an event since the previous call. */
    pauseMs: () => {
      const ms = longestMs;
      longestMs = 0;
      return ms;
    },
  };
}

export function clientOf(cluster: Cluster, preferred: string): Client {
  return connect({ endpoints: cluster.endpoints(preferred), timeoutMs: hangMs });
}

type WatchChecker = ReturnType<typeof startWatchChecker>;

/** Waits for 100 more events, and resolves with the longest time without one. */
export async function waitForEvents(checker: WatchChecker): Promise<number> {
  checker.pauseMs();
  const before = checker.events();
  await eventually("further events", () => checker.events() > before + 100);
  return checker.pauseMs();
}

/** Checks that the watch delivered the final state of every key, and no duplicate or out-of-order event. */
export async function checkFinalState(
  writer: Client,
  writing: ReturnType<typeof startWriting>,
  checker: WatchChecker,
): Promise<void> {
  const written = await writing.stop();
  // Events are ordered only per key, so the end marker could overtake the last writes.
  await eventually(() => expect(checker.held).toEqual(written));
  await writer.put("w/end", "");
  await withTimeout("the last event", hangMs, checker.over);
  expect(checker.wrong).toEqual([]);
  expect(checker.held).toEqual(written);
}

/** Finds the node that serves the only watch stream. */
export function findWatchNode(cluster: Cluster): Promise<string> {
  return eventually("a node that tells", async () => {
    for (const { name, info } of cluster.runningNodes()) {
      const metrics = await (await fetch(`${info.httpUrl}/metrics`)).text();
      if (/^quorate_watch_streams 1$/m.test(metrics)) return name;
    }
    return undefined;
  });
}
