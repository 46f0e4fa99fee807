// @isolated: uses the state of the process
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect, QuorateError } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine, reject } from "@quorate/machine";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { LogEntry } from "./log.ts";
import { type EmbeddedNode } from "./open.ts";
import type { OpenOptions } from "./options.ts";
import { openEmbeddedNode } from "./cluster.test-support.ts";

const listen = "http://127.0.0.1:0";
const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) },
    stop: { apply: () => reject("NEVER", { why: "it counts" }) },
    fail: {
      apply: () => {
        throw new TypeError("a mistake");
      },
    },
  },
});

let folder: string;
let opened: EmbeddedNode[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-embedded-"));
  opened = [];
});

afterEach(async () => {
  await Promise.all(opened.map((node) => node.close()));
  rmSync(folder, { recursive: true, force: true });
});

async function openTestNode(name: string, options: OpenOptions = {}): Promise<EmbeddedNode> {
  const node = await openEmbeddedNode({ name, dir: join(folder, name), listen, machines: [counter], ...options });
  opened.push(node);
  return node;
}

/** Returns the public fields of the error with which the task rejects. */
async function rejectionFieldsOf(task: Promise<unknown>): Promise<object> {
  const error: unknown = await task.then(
    () => new Error("it was done"),
    (error: unknown) => error,
  );
  if (!(error instanceof QuorateError)) throw error;
  const { reason, outcome, retryable, code, metadata, refusal, message } = error;
  return { reason, outcome, retryable, code, metadata, refusal, message };
}

const lottery = defineMachine({
  name: "lottery",
  initial: [] as number[],
  transitions: {
    draw: {
      apply: (drawn: number[], _input: undefined, { now, random }) => {
        const next = [...drawn, now + random()];
        return { state: next, output: next };
      },
    },
  },
});

describe("an embedded node", () => {
  it("commits a transaction with the same time and random numbers that its callback observed", async () => {
    const node = await openTestNode("a", { machines: [lottery] });
    const seen = await node.transaction(async (tx) => {
      const drawn = tx.machine(lottery, "a");
      await drawn.execute("draw");
      await tx.put("other", "x");
      return (await drawn.execute("draw")).output;
    });
    expect(seen).toHaveLength(2);
    expect((await node.machine(lottery, "a").get()).state).toEqual(seen);
  });

  it("returns the same results and errors to local calls as to a remote client", async () => {
    const node = await openTestNode("a", { http: listen });
    const client = connect({ endpoints: [node.url], timeoutMs: hangMs });
    const { revision } = await node.put("greeting", "hello");
    expect(await client.get("greeting")).toEqual({
      value: Uint8Array.from(Buffer.from("hello")),
      revision,
      version: 1,
    });
    expect(await node.get("greeting")).toEqual(await client.get("greeting"));
    expect(await (await fetch(`${node.httpUrl}/v1/kv/greeting`)).text()).toBe("hello");
    expect(await node.get("nothing")).toBeUndefined();
    expect((await node.machine(counter, "c1").execute("add")).output).toBe(1);
    expect((await client.machine(counter, "c1").execute("add")).output).toBe(2);
    expect((await node.machine("counter", "c1").get()).state).toBe(2);
    expect((await node.members()).members).toMatchObject([{ name: "a", peerUrl: node.url }]);
    expect((await node.status()).machines).toEqual(["counter"]);
    const invalidCalls: ((from: Client) => Promise<unknown>)[] = [
      (from) => from.put("", "no key"),
      (from) => from.put("large", Buffer.alloc(1024 ** 2 + 1)),
      (from) => from.compareAndSet("greeting", { absent: true }, "late"),
      (from) => from.compareAndSet("greeting", { revision: "another" }, "late"),
      (from) => from.machine(counter, "c1").execute("stop"),
      (from) => from.machine(counter, "c1").execute("fail"),
      (from) => from.machine("counter", "c1").execute("nothing"),
      (from) => from.machine("nothing", "c1").execute("add"),
      (from) => from.put("late", "for nobody", { signal: AbortSignal.abort() }),
    ];
    for (const call of invalidCalls)
      expect(await rejectionFieldsOf(call(node))).toEqual(await rejectionFieldsOf(call(client)));
    client.close();
  });

  it("queues operations beyond its concurrency limit and completes them all", async () => {
    const node = await openTestNode("a");
    const keys = Array.from({ length: 9_000 }, (_, index) => `key-${index}`);
    await Promise.all(keys.map((key) => node.put(key, key)));
    expect((await node.status()).registers).toBeGreaterThanOrEqual(keys.length);
  });

  it("completes running operations on close, keeps its data across a reopen, and leaves no process listeners", async () => {
    const listenerCounts = (): unknown => process.eventNames().map((name) => [name, process.listenerCount(name)]);
    const before = listenerCounts();
    const node = await openTestNode("a");
    const writes = Array.from({ length: 100 }, (_, index) => node.put(`key-${index}`, "hello"));
    writes.push(node.put("greeting", "hello"), node.put("large", Buffer.alloc(1024 ** 2)));
    const reads = Promise.all([node.get("nothing"), node.members()]);
    await Promise.all([node.close(), node.close()]);
    // Operations that started before the close complete, even if they had not reached the store yet.
    expect((await Promise.all(writes)).every(({ created }) => created)).toBe(true);
    expect(await reads).toMatchObject([undefined, { members: [{ name: "a" }] }]);
    expect(await node.closed).toEqual({ reason: "closed" });
    expect(await rejectionFieldsOf(node.put("greeting", "late"))).toMatchObject({
      reason: "CLIENT_CLOSED",
      outcome: "not-applied",
    });
    expect(Buffer.from((await (await openTestNode("a")).get("greeting"))?.value ?? []).toString()).toBe("hello");
    expect(listenerCounts()).toEqual(before);
  });

  it("rejects a used port, a locked directory and invalid options, and releases its resources", async () => {
    const node = await openTestNode("a");
    await expect(openTestNode("b", { listen: node.url })).rejects.toMatchObject({
      name: "QuorateError",
      reason: "CANNOT_LISTEN",
    });
    await expect(openTestNode("a")).rejects.toMatchObject({ name: "QuorateError", reason: "LOCKED" });
    await expect(openTestNode("b", { peers: { a: "http://127.0.0.1:1" } })).rejects.toThrow(
      new TypeError("peers must include this node, b, got a; set name to one of them"),
    );
    await expect(openTestNode("b", { listen: "http://0.0.0.0:0" })).rejects.toThrow(
      /^listening on a non-loopback address requires TLS .* or insecure/,
    );
    await expect(openTestNode("b", { nam: "b" } as object)).rejects.toThrow(/^unknown option nam .did you mean name/);
    await expect(openTestNode("b", { signal: {} as AbortSignal })).rejects.toThrow(/`signal` must be an AbortSignal/);
    await expect(openTestNode("b", { join: [node.url], standby: true })).rejects.toThrow(
      "join and standby cannot be combined",
    );
    const { url } = node;
    await node.close();
    expect((await openTestNode("b", { listen: url })).url).toBe(url);
  });

  it("stops waiting for its peers when the signal aborts", async () => {
    const entries: LogEntry[] = [];
    const reason = new Error("it took too long");
    const deadlines = new AbortController();
    const peers = { a: "http://127.0.0.1:1", b: "http://127.0.0.1:2" };
    const log = (entry: LogEntry): void => {
      entries.push(entry);
      if (entry.message.startsWith("waiting for b")) deadlines.abort(reason);
    };
    await expect(openTestNode("a", { peers, log, signal: deadlines.signal })).rejects.toBe(reason);
    expect(entries).toContainEqual(
      expect.objectContaining({ level: "info", node: "a", message: expect.stringContaining("waiting for b") }),
    );
    // The aborted call released the data directory and all other resources.
    await openTestNode("a");
  });

  it("joins a cluster, and resolves `closed` with the reason `removed` when it is removed", async () => {
    const node = await openTestNode("a");
    const other = await openTestNode("b", { join: [node.url] });
    await other.put("greeting", "hello");
    await eventually(async () => expect((await node.members()).members.map(({ name }) => name)).toEqual(["a", "b"]));
    await node.removeMember("b");
    expect(await other.closed).toEqual({ reason: "removed" });
    expect(await node.get("greeting")).toMatchObject({ version: 1 });
  });

  it("waits to be added to a cluster if `waitToJoin` is set", async () => {
    const node = await openTestNode("a");
    const before = await openTestNode("before");
    await before.close();
    const adding = Promise.withResolvers<unknown>();
    let isAddRequested = false;
    const log = ({ message }: LogEntry): void => {
      // This message shows that the node is listening but is not a member yet.
      if (isAddRequested || message !== "readiness check failed") return;
      isAddRequested = true;
      adding.resolve(node.addMember("b", before.url));
    };
    const other = await openTestNode("b", { waitToJoin: true, listen: before.url, log, logLevel: "debug" });
    expect(await adding.promise).toMatchObject({ phase: "DONE" });
    expect((await other.members()).members.map(({ name }) => name)).toEqual(["a", "b"]);
  });

  it("rejects all operations after its store fails, without exiting the process", async () => {
    const node = await openTestNode("a");
    await node.put("greeting", "hello");
    rmSync(join(folder, "a"), { recursive: true });
    const end = await node.closed;
    expect(end).toMatchObject({ reason: "failed", error: { name: "StoreError" } });
    const cause = end.reason === "failed" ? end.error : undefined;
    await expect(node.put("greeting", "late")).rejects.toMatchObject({
      reason: "CLIENT_CLOSED",
      outcome: "not-applied",
      cause,
    });
    await expect(node.get("greeting")).rejects.toMatchObject({ reason: "CLIENT_CLOSED", cause });
    await expect(fetch(node.url)).rejects.toThrow("fetch failed");
  });

  it("replaces a damaged store when it is reopened", async () => {
    const node = await openTestNode("a");
    await openTestNode("b", { join: [node.url] });
    const damaged = await openTestNode("c", { join: [node.url] });
    await node.put("greeting", "hello");
    const { storeId } = await damaged.status();
    await damaged.close();
    const directory = join(folder, "c");
    const log = join(directory, readdirSync(directory).find((file) => file.endsWith(".log")) ?? "");
    const bytes = readFileSync(log);
    writeFileSync(log, bytes.fill(7, bytes.length >> 1, (bytes.length >> 1) + 100));
    const again = await openTestNode("c", { listen: damaged.url });
    expect((await again.status()).storeId).not.toBe(storeId);
    expect(readdirSync(directory).some((file) => file.startsWith("damaged-"))).toBe(true);
    expect(await again.get("greeting")).toMatchObject({ version: 1 });
  });
});
