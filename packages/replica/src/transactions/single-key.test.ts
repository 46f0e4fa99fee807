import { describe, expect, it, onTestFinished } from "vitest";
import { type Change, type Current, PendingDecision } from "../api/change.ts";
import type { Transform } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { transformToChange } from "./single-key.ts";

const textOf = (current: Current | undefined): string => (current === undefined ? "" : decodeText(current.payload));

/** Appends a full stop after `delay`. */
function delayedAppend(delay: () => Promise<void>): Transform<undefined> {
  return async (contents) => {
    const payload = encodeText(`${textOf(contents.get("k"))}.`);
    await delay();
    return { writes: new Map([["k", payload]]), output: undefined };
  };
}

describe("the cached result of an asynchronous single-key transaction", () => {
  const seen: Current = { payload: encodeText("A"), revision: "1.5.p.0", version: 1, tag: "t" };

  async function precomputeChange(current: Current | undefined, transform = delayedAppend(() => Promise.resolve())) {
    const change = transformToChange("k", transform);
    await (change(current) as PendingDecision).ready;
    return change;
  }

  it("is reused for an equal input", async () => {
    const change = await precomputeChange(seen);
    expect(change({ ...seen, payload: encodeText("A") })).toMatchObject({ kind: "write", payload: encodeText("A.") });
  });

  it.each<[string, Current | undefined]>([
    ["payload", { ...seen, payload: encodeText("B") }],
    ["payload length", { ...seen, payload: encodeText("AB") }],
    ["tag", { ...seen, tag: undefined }],
    ["version", { ...seen, version: 2 }],
    ["revision", { ...seen, revision: "1.6.p.0" }],
    ["presence", undefined],
  ])("is computed again for an input that differs only in its %s", async (_, other) => {
    const change = await precomputeChange(seen);
    expect(change(other)).toBeInstanceOf(PendingDecision);
  });

  it("is reused even if the transform modified the payload in place", async () => {
    const change = await precomputeChange({ ...seen, payload: Uint8Array.of(1) }, (contents) =>
      Promise.resolve({ writes: new Map([["k", contents.get("k")?.payload.fill(2)]]), output: undefined }),
    );
    expect(change({ ...seen, payload: Uint8Array.of(1) })).toMatchObject({ kind: "write", payload: Uint8Array.of(2) });
  });

  it("is computed by one run of the transform at a time", () => {
    let runs = 0;
    const change = transformToChange(
      "k",
      delayedAppend(() => new Promise(() => void runs++)),
    );
    for (const input of [seen, seen, undefined]) expect(change(input)).toBeInstanceOf(PendingDecision);
    expect(runs).toBe(1);
  });
});

/** Books the seat if it is free, and outputs whether it was. */
function bookSeat(name: string): Change<boolean> {
  return (current) =>
    /[AB]/.test(textOf(current))
      ? { kind: "keep", output: false }
      : { kind: "write", payload: encodeText(textOf(current) + name), output: true };
}

it("no acknowledged write is lost if an operation times out while its round waits for a transaction", async () => {
  const command = { encode: () => encodeText("+"), decode: () => undefined };
  const keepValue = () => ({ kind: "keep", output: new Uint8Array(0) }) as const;
  const cluster = await startVirtualCluster(["a", "b", "c"], 5, { commands: () => keepValue });
  onTestFinished(() => cluster.close());
  const [a, b] = cluster.nodes as [TestNode, TestNode];
  const winners = new Set<string>();
  // The first booking's deadline moves across the time that the transform takes.
  for (let timeoutMs = 1; timeoutMs <= 61; timeoutMs += 3) {
    for (let count = 0; count < 3; count++) await cluster.put(a, "k", "");
    await b.replica.read("k", cluster.now() + 5_000);
    const deadline = cluster.now() + 5_000;
    // This delays the round until the forwarded batch has arrived. With a batch waiting, the round proposes nothing
    // until the transform is done, and then rebuilds its operations at the same ballot.
    const gate = a.replica.transact(
      ["k"],
      () => cluster.pause(5).then(() => ({ writes: new Map(), output: 0 })),
      deadline,
    );
    const forwarded = b.replica.change<unknown>("k", keepValue, deadline, command);
    const [first, second] = await Promise.all([
      cluster.change(a, "k", bookSeat("A"), timeoutMs).catch(() => undefined),
      cluster.change(a, "k", bookSeat("B")),
      a.replica.transact(
        ["k"],
        delayedAppend(() => cluster.pause(25)),
        deadline,
      ),
      forwarded,
      gate,
    ]);
    const winner = second.output ? "B" : "A";
    expect(first?.output === true && second.output).toBe(false);
    expect(await cluster.get(a, "k"), `timeout ${timeoutMs} ms`).toBe(`${winner}.`);
    winners.add(winner);
  }
  expect([...winners].toSorted()).toEqual(["A", "B"]);
});
