import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { findUnusedUrl } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";
import type { KeyEvent, StateEvent } from "./events.ts";
import type { Watching } from "./watcher.ts";

beforeEach(useEventLoopClock);

function formatEvent(event: KeyEvent | StateEvent<unknown> | undefined): string {
  if (event === undefined || event.type === "synced") return event?.type ?? "over";
  const name = "id" in event ? event.id : event.key;
  if (event.type === "delete") return `delete ${name}`;
  return `${name}=${"id" in event ? JSON.stringify(event.state) : Buffer.from(event.value).toString()}`;
}

/** Reads the next `count` events and returns them as short strings. */
async function nextEvents(
  watching: Watching<KeyEvent | StateEvent<unknown>>,
  count: number,
): Promise<readonly string[]> {
  const events: string[] = [];
  for (let turn = 0; turn < count; turn++) events.push(formatEvent((await watching.next()).value));
  return events;
}

describe("client.watch", () => {
  it("yields the current values, then synced, then changes", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("a/1", "one");
    const [all, one] = [client.watch({ prefix: "a/" }), client.watch("b")];
    expect(await nextEvents(all, 2)).toEqual(["a/1=one", "synced"]);
    await client.put("b", "bee");
    await client.put("a/2", "two");
    await client.delete("a/1");
    expect(await nextEvents(all, 2)).toEqual(["a/2=two", "delete a/1"]);
    expect(await nextEvents(one, 2)).toEqual(["synced", "b=bee"]);
    expect(node.watches.streams.size).toBe(1);
  });

  it("fails over to another node without duplicate or missing events", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    for (const key of ["a", "b", "c"]) await client.put(key, "1");
    const all = client.watch({ prefix: "" });
    await nextEvents(all, 4);
    const [here, there] = first.watches.streams.size === 1 ? [first, second] : [second, first];
    here.kill();
    // These changes are made without notifying any watch.
    there.values.set("a", Buffer.from("2"));
    there.values.delete("b");
    const startedAt = performance.now();
    expect(await nextEvents(all, 2)).toEqual(["delete b", "a=2"]);
    expect(performance.now() - startedAt).toBeLessThan(1_000);
    await client.put("c", "2");
    expect(await nextEvents(all, 1)).toEqual(["c=2"]);
  });

  it("fails over from a node that drains or stops sending heartbeats", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    const all = client.watch({ prefix: "" });
    await nextEvents(all, 1);
    const [here, there] = first.watches.streams.size === 1 ? [first, second] : [second, first];
    here.watches.drain();
    await eventually(() => expect(there.watches.created).toHaveLength(1));
    await client.put("a", "1");
    expect(await nextEvents(all, 1)).toEqual(["a=1"]);
    there.paused = true;
    const pausedAt = performance.now();
    await eventually(() => expect(here.watches.created).toHaveLength(2));
    expect(performance.now() - pausedAt).toBeLessThan(8_000);
    there.paused = false;
    await client.put("a", "2");
    expect(await nextEvents(all, 1)).toEqual(["a=2"]);
  });

  it("ends on close(), break or an aborted signal, and closes its stream to the node", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const leaving = new AbortController();
    const [closed, left, stopped] = [
      client.watch("a"),
      client.watch("a"),
      client.watch("a", { signal: leaving.signal }),
    ];
    for await (const event of left) if (event.type === "synced") break;
    await nextEvents(closed, 1);
    await nextEvents(stopped, 1);
    const waiting = closed.next();
    closed.close();
    expect(await waiting).toEqual({ done: true, value: undefined });
    const last = rejectionOf(stopped.next());
    leaving.abort(new Error("enough"));
    expect(await last).toMatchObject({ reason: "CANCELLED", cause: new Error("enough") });
    expect(await stopped.next()).toMatchObject({ done: true });
    await eventually(() => expect(node.watches.streams.size).toBe(0));
    const open = client.watch("a");
    await nextEvents(open, 1);
    client.close();
    expect(await open.next()).toMatchObject({ done: true });
    expect(await rejectionOf(client.watch("a").next())).toMatchObject({ reason: "CLIENT_CLOSED" });
  });

  it("starts without a backoff after earlier watches have been closed", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const startedAt = performance.now();
    for (let turn = 0; turn < 10; turn++) {
      const watching = client.watch("a");
      expect(await nextEvents(watching, 1)).toEqual(["synced"]);
      watching.close();
    }
    expect(performance.now() - startedAt).toBeLessThan(1_000);
  });

  it("rejects within its timeout with the reason why it cannot start", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node], { timeoutMs: 400 });
    const unreachable = connectTo([await findUnusedUrl()], { timeoutMs: 400 });
    expect(await rejectionOf(unreachable.watch("a").next())).toMatchObject({ reason: "UNREACHABLE" });
    for (const what of ["", { prefx: "a" }, { key: "a", prefix: "a" }, 7]) {
      expect(await rejectionOf(client.watch(what as string).next())).toMatchObject({ reason: "INVALID_ARGUMENT" });
    }
    node.watches.rejection = {
      code: status.NOT_FOUND,
      message: "no",
      reason: "UNKNOWN_MACHINE",
      outcome: "not-applied",
    };
    expect(await rejectionOf(client.watch("icbm", { id: "l1" }).next())).toMatchObject({ reason: "UNKNOWN_MACHINE" });
    expect(node.watches.created.at(-1)?.machine).toMatchObject({ name: "icbm", id: "l1" });
    node.watches.rejection = { code: status.UNAVAILABLE, message: "no", reason: "NO_QUORUM", outcome: "not-applied" };
    expect(await rejectionOf(client.watch("a").next())).toMatchObject({ reason: "NO_QUORUM" });
  });

  it("compacts unread events to the latest value of each key", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const all = client.watch({ prefix: "" });
    await nextEvents(all, 1);
    const count = 5_000;
    await Promise.all(Array.from({ length: count }, (_, turn) => client.put(`k${turn % 3}`, `${turn}`)));
    await client.put("end", "");
    const events: string[] = [];
    while (events.at(-1) !== "end=") events.push(...(await nextEvents(all, 1)));
    expect(events.length).toBeLessThan(2_000);
    for (const [key, value] of node.values)
      expect(events.findLast((one) => one.startsWith(`${key}=`))).toBe(`${key}=${value.toString()}`);
  });
});

describe("client.follow", () => {
  it("keeps a map up to date and reports each change to its listeners", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("a/1", "one");
    const cache = client.follow({ prefix: "a/" });
    const changes: string[] = [];
    const stop = cache.on("change", (change) => changes.push(formatEvent(change)));
    await cache.ready;
    expect(Buffer.from(cache.get("a/1")?.value ?? []).toString()).toBe("one");
    await client.put("a/2", "two");
    await client.delete("a/1");
    await eventually(() => expect([...cache.keys()]).toEqual(["a/2"]));
    expect(changes).toEqual(["a/1=one", "a/2=two", "delete a/1"]);
    stop();
    cache.close();
    expect(await cache.closed).toBeUndefined();
    expect(cache.size).toBe(1);
    const early = client.follow("a");
    early.close();
    expect(await rejectionOf(early.ready)).toMatchObject({ reason: "CANCELLED" });
  });

  it("rejects ready and resolves closed with the error if the cluster is unreachable", async () => {
    const cache = connectTo([await findUnusedUrl()], { timeoutMs: 300 }).follow("a");
    expect(await rejectionOf(cache.ready)).toMatchObject({ reason: "UNREACHABLE" });
    expect(await cache.closed).toMatchObject({ reason: "UNREACHABLE" });
  });
});
