import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it } from "vitest";
import { connectTo, rejectionOf, startFakeNodes } from "./harness.test-support.ts";
import type { Client } from "./client.ts";

beforeEach(useEventLoopClock);

const text = new TextDecoder();

describe("get, put, delete and compareAndSet", () => {
  it("round-trip string and binary values", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    expect(await client.get("k")).toBeUndefined();
    expect(await client.put("k", "grüße")).toEqual({ revision: "r-k", version: 1, created: true });
    const read = await client.get("k");
    expect(read).toEqual({ value: new TextEncoder().encode("grüße"), revision: "r-k", version: 1 });
    expect(await client.put("k", Uint8Array.of(0, 255))).toMatchObject({ created: false });
    expect((await client.get("k"))?.value).toEqual(Uint8Array.of(0, 255));
    expect(await client.put("empty", "")).toMatchObject({ created: true });
    expect((await client.get("empty"))?.value).toEqual(new Uint8Array());
    expect(await client.delete("k")).toEqual({ deleted: 1 });
    expect(await client.delete("k")).toEqual({ deleted: 0 });
  });

  it("send their preconditions in the request", async () => {
    const [node] = await startFakeNodes(1);
    const requests: object[] = [];
    const recordRequest = (request: never): object => {
      requests.push(request);
      return { revision: "r9", version: 2, deleted: 1 };
    };
    node.on["CompareAndSet"] = recordRequest;
    node.on["Delete"] = recordRequest;
    const client = connectTo([node]);
    expect(await client.compareAndSet("k", { revision: "r8" }, "v")).toEqual({ revision: "r9", version: 2 });
    await client.compareAndSet("k", { absent: true }, "v");
    await client.delete("k", { ifRevision: "r8" });
    await client.delete("k");
    expect(requests).toEqual([
      { key: "k", value: Buffer.from("v"), expected: "revision", revision: "r8" },
      { key: "k", value: Buffer.from("v"), expected: "absent", absent: {} },
      { key: "k", ifRevision: "r8", _ifRevision: "ifRevision" },
      { key: "k" },
    ]);
  });

  it("copy the value when called, so that later changes to the buffer are not sent", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const bytes = Uint8Array.of(1, 2);
    const put = client.put("k", bytes);
    bytes.fill(9);
    await put;
    expect((await client.get("k"))?.value).toEqual(Uint8Array.of(1, 2));
  });

  it("return a copy of the value instead of a view of the received frame", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    const read = await client.get("k");
    expect(text.decode(read?.value)).toBe("v");
    expect(read?.value.buffer.byteLength).toBe(1);
  });

  it("accept the longest key and the largest value", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const key = "ä".repeat(512);
    await client.put(key, new Uint8Array(2 * 1024 * 1024));
    expect((await client.get(key))?.value.length).toBe(2 * 1024 * 1024);
  });
});

describe("an invalid argument", () => {
  const unsafeCast = <Value>(value: unknown): Value => value as Value;

  it.each<[string, (client: Client) => Promise<unknown>, string]>([
    ["an empty key", (client) => client.get(""), "key must not be empty"],
    ["a key of more than 1 KiB", (client) => client.put("ä".repeat(513), "v"), "1024 bytes of UTF-8, got 1026"],
    ["a lone surrogate in a key", (client) => client.delete("a\ud800"), "lone surrogate"],
    ["a key that is not a string", (client) => client.get(unsafeCast(7)), "key must be a string, got number"],
    ["a lone surrogate in a value", (client) => client.put("k", "\udc00"), "lone surrogate"],
    [
      "a value that is neither text nor bytes",
      (client) => client.put("k", unsafeCast(new ArrayBuffer(1))),
      "got ArrayBuffer",
    ],
    ["a missing value", (client) => client.put("k", unsafeCast(undefined)), "got undefined"],
    ["an empty revision", (client) => client.delete("k", { ifRevision: "" }), "ifRevision must not be empty"],
    [
      "a misnamed condition option",
      (client) => client.delete("k", unsafeCast({ revision: "r" })),
      "option revision (did you mean ifRevision?)",
    ],
    [
      "both ifRevision and ifAbsent on a put",
      (client) => client.put("k", "v", { ifRevision: "r", ifAbsent: true }),
      "combined",
    ],
    [
      "a condition that is not a boolean",
      (client) => client.put("k", "v", unsafeCast({ ifAbsent: "false" })),
      "ifAbsent",
    ],
    [
      "an empty compareAndSet condition",
      (client) => client.compareAndSet("k", unsafeCast({}), "v"),
      "{ revision } or { absent: true }",
    ],
    [
      "a compareAndSet condition with both revision and absent",
      (client) => client.compareAndSet("k", unsafeCast({ revision: "r", absent: true }), "v"),
      "{ revision } or { absent: true }",
    ],
    ["a timeout of 0", (client) => client.get("k", { timeoutMs: 0 }), "between 1 and 86400000, got 0"],
    ["a timeout of NaN", (client) => client.get("k", { timeoutMs: Number.NaN }), "got NaN"],
    [
      "a signal that is not an AbortSignal",
      (client) => client.get("k", { signal: unsafeCast({}) }),
      "AbortSignal, got Object",
    ],
    ["a machine without an id", (client) => client.machine("m", "").get(), "instance id must not be empty"],
    [
      "an input that JSON would change",
      (client) => client.machine("m", "1").execute("t", { a: [undefined] }),
      'undefined at "0"',
    ],
    [
      "a member's URL without a port",
      (client) => client.addMember("n2", "http://host"),
      '"http://host:port" or "host:port", got "http://host"',
    ],
    [
      "an epoch that is not an integer",
      (client) => client.removeMember("n2", { expectedEpoch: 1.5 }),
      "expectedEpoch must be a non-negative integer, got 1.5",
    ],
    ["an empty set of members", (client) => client.reconfigure([]), "`members` must be a non-empty array"],
  ])("is rejected before anything is sent: %s", async (_name, call, message) => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf(call(connectTo([node])));
    expect(error).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied", retryable: false, code: 3 });
    expect(error.message).toContain(message);
    expect(node.calls).toEqual([]);
  });

  it("is rejected with VALUE_TOO_LARGE if a value or input exceeds 2 MiB", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const value = "x".repeat(2 * 1024 * 1024 + 1);
    for (const call of [client.put("k", value), client.machine("m", "1").execute("t", value)]) {
      const error = await rejectionOf(call);
      expect(error).toMatchObject({ reason: "VALUE_TOO_LARGE", outcome: "not-applied" });
      expect(error.metadata["limit"]).toBe("2097152");
    }
    expect(node.calls).toEqual([]);
  });
});
