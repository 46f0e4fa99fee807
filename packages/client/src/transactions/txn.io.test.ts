import { useEventLoopClock } from "@quorate/harness/clock";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FakeNode } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

afterEach(() => {
  FakeNode.hasSessions = true;
});

describe("txn", () => {
  it("accepts a lease object in either branch, as put does", async () => {
    const [node] = await startFakeNodes(1);
    const requests: unknown[] = [];
    node.on["Txn"] = (received: never) => {
      requests.push(received);
      return { succeeded: true, results: [{ kind: "put", created: true, revision: "", version: 1 }] };
    };
    const client = connectTo([node]);
    for (const lease of ["lease-7", { id: "lease-7" }]) {
      const branch = [{ put: { key: "a", value: "1", lease } }];
      await client.txn({ then: branch, else: branch });
    }
    expect(JSON.stringify(requests[0])).toContain("lease-7");
    expect(requests[1]).toEqual(requests[0]);
  });

  it("sends all comparisons and operations, and returns the result of each operation", async () => {
    const [node] = await startFakeNodes(1);
    const bytes = Uint8Array.of(0, 255);
    let request: unknown;
    node.on["Txn"] = (received: never) => {
      request = received;
      const results = [
        { kind: "get", value: Buffer.of(0, 255), revision: "r1", version: 1 },
        { kind: "get", value: undefined, revision: "", version: 0 },
        { kind: "execute", outputJson: "[1]", revision: "", version: 1 },
      ];
      return { succeeded: true, results };
    };
    const answer = connectTo([node]).txn({
      compare: [
        { key: "a", revision: "r1" },
        { machine: "m", id: "1", version: 3, result: "LESS" },
      ],
      then: [
        { get: { key: "a" } },
        { get: { key: "b" } },
        { execute: { machine: "m", id: "1", transition: "t", input: { n: 1 } } },
      ],
      else: [{ put: { key: "a", value: bytes } }],
    });
    bytes.fill(9);
    expect(await answer).toEqual({
      succeeded: true,
      results: [
        { key: "a", value: Uint8Array.of(0, 255), revision: "r1", version: 1 },
        { key: "b", value: undefined, revision: undefined, version: 0 },
        { output: [1] },
      ],
    });
    expect(request).toMatchObject({
      compare: [
        { key: "a", result: "EQUAL", target: { kind: "revision", revision: "r1" } },
        { machine: "m", id: "1", result: "LESS", target: { kind: "version", version: 3 } },
      ],
      success: [{ kind: "get" }, { kind: "get" }, { kind: "execute", inputJson: '{"n":1}' }],
      failure: [{ kind: "put", value: Buffer.from([0, 255]) }],
    });
  });

  it.each<[string, object, string]>([
    ["an unknown operation", { then: [{ increment: { key: "a" } }] }, 'property "increment"'],
    [
      "an input that JSON would change",
      { then: [{ execute: { machine: "m", id: "1", transition: "t", input: new Map() } }] },
      "Map",
    ],
    ["a value that is too large", { then: [{ put: { key: "a", value: new Uint8Array(2 ** 21 + 1) } }] }, "at most"],
  ])("rejects %s before anything is sent", async (_, request, words) => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf(connectTo([node]).txn(request));
    expect(error).toMatchObject({ outcome: "not-applied" });
    expect(error.message).toContain(words);
    expect(node.calls).toEqual([]);
  });
});
