import { spawn } from "node:child_process";
import { once } from "node:events";
import { type Client, type KeyEvent, type Watching, connect } from "@quorate/client";
import { type Cluster, resolveCliScript } from "@quorate/harness";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const NAMES = ["n1", "n2", "n3"];
const KEYS = 20;
const EVENT_MS = 20_000;
/** The longest allowed wait for events after a watch loses its node. It takes about one second on an idle machine. */
const PAUSE_MAX_MS = 3_000;

/** Writes increasing numbers to a fixed set of keys, and occasionally deletes one. */
function startWriting(client: Client) {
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
function startWatchChecker(watching: Watching<KeyEvent>) {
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

function clientOf(cluster: Cluster, preferred: string): Client {
  return connect({ endpoints: cluster.endpoints(preferred) });
}

type WatchChecker = ReturnType<typeof startWatchChecker>;

/** Waits for 100 more events, and resolves with the longest time without one. */
async function waitForEvents(checker: WatchChecker): Promise<number> {
  checker.pauseMs();
  const before = checker.events();
  await eventually("further events", () => checker.events() > before + 100 || undefined);
  return checker.pauseMs();
}

/** Checks that the watch delivered the final state of every key, and no duplicate or out-of-order event. */
async function checkFinalState(
  writer: Client,
  writing: ReturnType<typeof startWriting>,
  checker: WatchChecker,
): Promise<void> {
  const written = await writing.stop();
  // Events are ordered only per key, so the end marker could overtake the last writes.
  await eventually(() => expect(checker.held).toEqual(written));
  await writer.put("w/end", "");
  await withTimeout("the last event", EVENT_MS, checker.over);
  expect(checker.wrong).toEqual([]);
  expect(checker.held).toEqual(written);
}

/** Finds the node that serves the only watch stream. */
function findWatchNode(cluster: Cluster): Promise<string> {
  return eventually("a node that tells", async () => {
    for (const { name, info } of cluster.runningNodes()) {
      const metrics = await (await fetch(`${info.httpUrl}/metrics`)).text();
      if (/^quorate_watch_streams 1$/m.test(metrics)) return name;
    }
    return undefined;
  });
}

describe("watches on a cluster under write load", () => {
  it("resume promptly when their node is killed, with no duplicate, out-of-order or missing event", async () => {
    await withCluster({ names: NAMES, flags: [] }, async (cluster) => {
      const [writer, reader] = [clientOf(cluster, "n2"), clientOf(cluster, "n1")];
      const writing = startWriting(writer);
      const checker = startWatchChecker(reader.watch({ prefix: "w/" }));
      await waitForEvents(checker);
      expect(await findWatchNode(cluster)).toBe("n1");
      await cluster.node("n1").kill();
      const pauseMs = await waitForEvents(checker);
      console.log(`killed: without an event for ${Math.round(pauseMs)} ms`);
      expect(pauseMs).toBeLessThan(PAUSE_MAX_MS);
      await checkFinalState(writer, writing, checker);
      for (const client of [writer, reader]) client.close();
    });
  });

  it("resume when their node hangs, stops or leaves the cluster", async () => {
    await withCluster({ names: [...NAMES, "n4", "n5"], flags: [] }, async (cluster) => {
      const [writer, reader] = [clientOf(cluster, "n5"), clientOf(cluster, "n1")];
      const writing = startWriting(writer);
      const checker = startWatchChecker(reader.watch({ prefix: "w/" }));
      await waitForEvents(checker);
      cluster.node("n1").pause();
      console.log(`paused: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      cluster.node("n1").resume();
      const second = await findWatchNode(cluster);
      await reader.removeMember(second);
      console.log(`removed: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      const third = await findWatchNode(cluster);
      expect(third).not.toBe(second);
      await cluster.node(third).stop();
      console.log(`stopped: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      await checkFinalState(writer, writing, checker);
      for (const client of [writer, reader]) client.close();
    });
  });
});

describe("watches over HTTP and the CLI", () => {
  it("resume from Last-Event-ID over HTTP, and exit on SIGINT or a closed stdout in the CLI", async () => {
    await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
      const client = clientOf(cluster, "n1");
      const { httpUrl, grpcUrl } = cluster.node("n1").info;
      const read = async (until: string, headers: Readonly<Record<string, string>> = {}): Promise<string> => {
        const leaving = new AbortController();
        const response = await fetch(`${httpUrl}/v1/watch?prefix=w/`, { headers, signal: leaving.signal });
        let text = "";
        for await (const part of response.body ?? []) {
          text += Buffer.from(part).toString();
          if (text.includes(until)) break;
        }
        leaving.abort();
        return text;
      };
      await client.put("w/a", "1");
      const [id = ""] = /(?<=event: synced\nid: )\S+/.exec(await read("event: synced")) ?? [];
      await client.put("w/b", "2");
      const rest = await read("event: synced", { "last-event-id": id });
      expect(rest).toContain('"key":"w/b","value":"2"');
      expect(rest).not.toMatch(/w\/a|event: reset/);

      const command = [resolveCliScript(), "watch", "--prefix", "w/", "--endpoints", grpcUrl];
      const unread = spawn(process.execPath, command);
      unread.stdout.destroy();
      expect(await withTimeout("the end of what nobody reads", EVENT_MS, once(unread, "close"))).toEqual([0, null]);
      const watch = spawn(process.execPath, command);
      let printed = "";
      watch.stdout.on("data", (bytes: Buffer) => (printed += bytes.toString()));
      const ended = once(watch, "close");
      await eventually("what there is", () => printed.length === 20 || undefined);
      await client.delete("w/a");
      await eventually("the change", () => printed.endsWith("\n\n") || undefined);
      expect(printed).toMatch(/^(PUT\nw\/a\n1\nPUT\nw\/b\n2|PUT\nw\/b\n2\nPUT\nw\/a\n1)\nDELETE\nw\/a\n\n$/);
      watch.kill("SIGINT");
      expect(await withTimeout("its end", EVENT_MS, ended)).toEqual([null, "SIGINT"]);
      client.close();
    });
  });
});
