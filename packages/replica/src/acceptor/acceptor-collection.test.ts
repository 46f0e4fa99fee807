import { absurdJump, zeroBallot } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import {
  type TestHost,
  ballotOf,
  buildChangeEntries,
  cluster,
  memberOf,
  startMember,
} from "../test-support/acceptor.test-support.ts";
import { encodeIdentityMeta, readDurableState } from "../encoding/durable-state.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";

// Tests garbage collection (R14) on a single store: which registers it removes, when, and how it raises the minimum
// promise that applies to absent keys.

const tombstone = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(3) });
const live = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(3), version: 1, payload: Uint8Array.of(7) });
const prepare = (counter: number, key = "key"): FencedBody => ({ kind: "prepare", key, ballot: ballotOf(counter) });
const accept = (counter: number, value: Uint8Array, key = "key"): FencedBody => ({
  kind: "accept",
  key,
  ballot: ballotOf(counter),
  value,
  next: undefined,
});
const collect = (counter: number, key = "key"): FencedBody => ({ kind: "collect", key, ballot: ballotOf(counter) });

/** Sends the requests sequentially, each in its own batch, and returns the responses. */
async function sendEach(test: TestHost & Awaited<ReturnType<typeof startMember>>, ...bodies: readonly FencedBody[]) {
  const responses: (ResponseBody | undefined)[] = [];
  for (const body of bodies) {
    const response = test.request(body, test.first);
    await test.clock.settle();
    responses.push(response[0]);
  }
  return responses;
}

describe("R14: an acceptor that is asked to garbage-collect a tombstone", () => {
  it("removes the tombstone and persists the raised minimum promise for absent keys in one batch", async () => {
    const test = await startMember();
    const before = test.host.registers;
    await sendEach(test, accept(5, tombstone));
    expect(test.host.registers).toBe(before + 1);
    expect(await sendEach(test, collect(5))).toEqual([{ kind: "collected" }]);
    expect(test.host.registers).toBe(before);
    const batch = test.store.batches.at(-1);
    expect(batch).toMatchObject({ registers: [["key", undefined]], registersTotal: before });
    const meta = new Map(batch?.meta.map(([name, value]) => [name, value ?? new Uint8Array()]));
    const identity = encodeIdentityMeta(test.host.state.identity);
    expect(readDurableState({ meta: new Map([...meta, identity]) })?.floor).toEqual(ballotOf(5));
  });

  it("reports a stored tombstone to the watches when a page is prepared, because no accept need follow (R32)", async () => {
    const onTombstonePrepared = vi.fn<(key: string) => void>();
    const test = await startMember({ onTombstonePrepared });
    await sendEach(test, accept(3, tombstone), accept(3, live, "live"));
    await sendEach(test, { kind: "prepareAll", keys: ["key", "live"], ballot: ballotOf(5), transaction: undefined });
    expect(onTombstonePrepared.mock.calls).toEqual([["key", ballotOf(3), tombstone]]);
    expect(await sendEach(test, collect(5), collect(5, "live"))).toEqual([{ kind: "collected" }, { kind: "kept" }]);
  });

  it("responds only after the removal is durable", async () => {
    const test = await startMember();
    await sendEach(test, accept(5, tombstone));
    const release = test.store.block("write");
    const response = test.request(collect(5), test.first);
    await test.clock.settle();
    expect(response).toEqual([]);
    release();
    await test.clock.settle();
    expect(response).toEqual([{ kind: "collected" }]);
  });

  it("rejects delayed prepares and accepts for the key after removing it", async () => {
    const test = await startMember();
    const late = [accept(5, tombstone), accept(4, live), prepare(5), prepare(4)];
    const [, , ...responses] = await sendEach(test, accept(5, tombstone), collect(5), ...late);
    expect(responses).toEqual(late.map(() => ({ kind: "conflict", highest: ballotOf(5) })));
    expect(await sendEach(test, prepare(6))).toEqual([
      { kind: "promised", accepted: zeroBallot, value: undefined, floor: ballotOf(5) },
    ]);
  });

  it("changes nothing on a duplicate request, even after the key was recreated", async () => {
    const test = await startMember();
    const [, first, second] = await sendEach(test, accept(5, tombstone), collect(5), collect(5));
    expect([first, second]).toEqual([{ kind: "collected" }, { kind: "collected" }]);
    expect(await sendEach(test, accept(8, live), collect(5))).toEqual([
      { kind: "accepted", nextPromised: false },
      { kind: "kept" },
    ]);
    expect(await sendEach(test, accept(9, tombstone), collect(5))).toMatchObject([{}, { kind: "kept" }]);
    expect(await sendEach(test, { kind: "read", key: "key" })).toMatchObject([{ accepted: ballotOf(9) }]);
  });

  it.each([
    ["the key was recreated", [accept(5, tombstone), accept(6, live)]],
    ["it holds a later tombstone, which other members may lack", [accept(4, tombstone), accept(6, tombstone)]],
    ["the tombstone was never accepted", [accept(4, tombstone)]],
    ["it holds a later promise (C4)", [accept(5, tombstone), prepare(6)]],
    ["the value is not a tombstone", [accept(5, live)]],
    ["the value cannot be decoded", [accept(5, Uint8Array.of(1, 2, 3))]],
    ["the key never existed", []],
  ])("keeps the register if %s", async (_, before) => {
    const test = await startMember();
    await sendEach(test, ...before);
    const registers = test.host.registers;
    expect(await sendEach(test, collect(5))).toEqual([{ kind: "kept" }]);
    expect([test.host.registers, test.host.state.floor]).toEqual([registers, zeroBallot]);
  });

  it("never removes the configuration register", async () => {
    const test = await startMember();
    await sendEach(test, accept(7, tombstone, configurationKey));
    expect(await sendEach(test, collect(7, configurationKey))).toEqual([{ kind: "kept" }]);
  });

  it("rejects the request in a joint configuration or from an older configuration", async () => {
    const test = await startMember();
    await sendEach(test, accept(5, tombstone));
    const { joint } = buildChangeEntries(test.first, [test.self, memberOf("b")]);
    void test.host.adopt(cluster, [test.first, joint]);
    await test.clock.settle();
    const [inJoint, stale] = [
      test.request({ kind: "collect", key: "key", ballot: ballotOf(5, 2) }, joint),
      test.request(collect(5), test.first),
    ];
    await test.clock.settle();
    expect(inJoint).toMatchObject([{ kind: "refused", why: "wrong-epoch" }]);
    expect(stale).toMatchObject([{ kind: "refused", why: "stale" }]);
    expect(test.host.state.floor).toEqual(zeroBallot);
  });

  it("rejects a ballot of another epoch (R1) or with an implausibly high counter (R20)", async () => {
    const test = await startMember();
    await sendEach(test, accept(5, tombstone));
    expect(await sendEach(test, { kind: "collect", key: "key", ballot: ballotOf(5, 2) })).toMatchObject([
      { kind: "refused", why: "wrong-epoch" },
    ]);
    expect(await sendEach(test, collect(2 * absurdJump))).toMatchObject([{ kind: "refused", why: "absurd-counter" }]);
  });

  it("removes the tombstone only for the higher ballot if two nodes collect it concurrently", async () => {
    const test = await startMember();
    const responses = await sendEach(
      test,
      accept(5, tombstone),
      prepare(6),
      collect(5),
      accept(6, tombstone),
      collect(6),
    );
    expect(responses.map((response) => response?.kind)).toEqual([
      "accepted",
      "promised",
      "kept",
      "accepted",
      "collected",
    ]);
    // The first collector retries, and its delayed requests change nothing.
    expect(await sendEach(test, collect(5), accept(5, tombstone))).toMatchObject([
      { kind: "collected" },
      { kind: "conflict" },
    ]);
  });

  it("keeps one minimum promise for all absent keys, at the highest ballot that it removed", async () => {
    const test = await startMember();
    const keys = ["a", "b", "c"];
    for (const [index, key] of keys.entries()) await sendEach(test, accept(5 + index, tombstone, key));
    const responses = ["c", "a", "b"].map((key) => test.request(collect(5 + keys.indexOf(key), key), test.first));
    await test.clock.settle();
    expect(responses).toEqual(keys.map(() => [{ kind: "collected" }]));
    expect(test.host.state.floor).toEqual(ballotOf(7));
    expect(await sendEach(test, prepare(7, "another"))).toEqual([{ kind: "conflict", highest: ballotOf(7) }]);
  });
});

describe("R14: registers that hold only a promise", () => {
  it("are removed in one batch that raises the minimum promise for absent keys to the highest of their promises", async () => {
    const test = await startMember();
    const before = test.host.registers;
    const keys = Array.from({ length: 20 }, (_, index) => `k${index}`);
    for (const [index, key] of keys.entries()) await sendEach(test, prepare(10 + index, key));
    const batches = test.store.batches.length;
    void test.host.dropPromises(new Map(keys.map((key, index) => [key, ballotOf(10 + index)])));
    await test.clock.settle();
    expect(test.store.batches).toHaveLength(batches + 1);
    expect(test.host.registers).toBe(before);
    expect(test.host.state.floor).toEqual(ballotOf(29));
  });

  it("are kept if they changed after they were selected for removal", async () => {
    const test = await startMember();
    await sendEach(test, prepare(10, "used"), prepare(11, "promised"), prepare(12, "left"));
    await sendEach(test, accept(10, live, "used"), prepare(20, "promised"));
    const noted = { used: 10, promised: 11, left: 12, gone: 13 };
    void test.host.dropPromises(new Map(Object.entries(noted).map(([key, counter]) => [key, ballotOf(counter)])));
    await test.clock.settle();
    expect(test.host.state.floor).toEqual(ballotOf(12));
    expect(await sendEach(test, accept(20, live, "promised"))).toMatchObject([{ kind: "accepted" }]);
    expect(await sendEach(test, { kind: "read", key: "used" })).toMatchObject([{ value: live }]);
  });

  it("are also removed in a joint configuration", async () => {
    const test = await startMember();
    await sendEach(test, prepare(10));
    void test.host.adopt(cluster, [test.first, buildChangeEntries(test.first, [test.self, memberOf("b")]).joint]);
    void test.host.dropPromises(new Map([["key", ballotOf(10)]]));
    await test.clock.settle();
    expect(test.host.state.floor).toEqual(ballotOf(10));
  });
});
