import type { Member } from "@quorate/membership";
import { type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import {
  type TestHost,
  ballotOf,
  buildChangeEntries,
  cluster,
  memberOf,
  startMember,
} from "../test-support/acceptor.test-support.ts";
import type { ControlBody, FencedBody } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);
const prepare = (key: string, counter: number, epoch = 1): FencedBody => ({
  kind: "prepare",
  key,
  ballot: ballotOf(counter, epoch),
});
const accept = (key: string, counter: number, epoch = 1): FencedBody => ({
  kind: "accept",
  key,
  ballot: ballotOf(counter, epoch),
  value: bytes(counter),
  next: undefined,
});
const writtenKeys = ({ store }: TestHost): readonly (readonly string[])[] =>
  store.batches.map(({ registers }) => registers.map(([key]) => key));

describe("R18: the acceptor responds only after all earlier writes are durable", () => {
  const responses: readonly (readonly [string, FencedBody | ControlBody, string])[] = [
    ["a promise", prepare("other", 9), "promised"],
    ["an accept response", accept("other", 9), "accepted"],
    ["a conflict", prepare("key", 1), "conflict"],
    ["a read", { kind: "read", key: "key" }, "observed"],
    ["a read of another key", { kind: "read", key: "other" }, "observed"],
    ["a confirmation", { kind: "confirm", key: "key", ballot: ballotOf(5) }, "confirmed"],
    ["a list page", { kind: "list", after: undefined }, "page"],
    ["a probe response", { kind: "probe" }, "probed"],
    ["a rejection", prepare("key", 9, 7), "refused"],
  ];

  it.each(responses)("%s is withheld until a write in the same batch is durable", async (_, body, kind) => {
    const test = await startMember();
    const release = test.store.block("write");
    test.request(accept("key", 5), test.first);
    const response = test.request(body, test.first);
    await test.clock.settle();
    expect(test.store.batches).toHaveLength(1);
    expect(response).toEqual([]);
    release();
    await test.clock.settle();
    expect(response).toMatchObject([{ kind }]);
  });

  it.each(responses)("%s is withheld until a write in the previous batch is durable", async (_, body, kind) => {
    const test = await startMember();
    const release = test.store.block("write");
    const accepted = test.request(accept("key", 5), test.first);
    await test.clock.settle();
    const response = test.request(body, test.first);
    await test.clock.settle();
    expect([...accepted, ...response]).toEqual([]);
    release();
    await test.clock.settle();
    expect(accepted).toEqual([{ kind: "accepted", nextPromised: false }]);
    expect(response).toMatchObject([{ kind }]);
  });

  it("a read returns the accepts queued before it, but not those queued after it", async () => {
    const test = await startMember();
    const before = test.request({ kind: "read", key: "key" }, test.first);
    test.request(accept("key", 5), test.first);
    const after = test.request({ kind: "read", key: "key" }, test.first);
    await test.clock.settle();
    expect(before).toMatchObject([{ accepted: { counter: 0 }, value: undefined }]);
    expect(after).toMatchObject([{ accepted: { counter: 5 }, value: bytes(5) }]);
  });
});

describe("R18: group commit", () => {
  it("writes all requests of one tick in one batch, and reports their number", async () => {
    const test = await startMember();
    const responses = Array.from({ length: 50 }, (_, index) => test.request(accept(`k${index}`, 5), test.first));
    await test.clock.settle();
    expect(test.store.batches).toHaveLength(1);
    expect(test.store.batches[0]?.registers).toHaveLength(50);
    expect(responses.every((response) => response.length === 1)).toBe(true);
    expect(test.events).toContainEqual({ kind: "batch-synced", operations: 50, durationMs: 0 });
  });

  it("accumulates the next batch while one is being synced", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    test.request(accept("first", 5), test.first);
    await test.clock.settle();
    for (let tick = 0; tick < 10; tick++) {
      test.request(accept(`later-${tick}`, 5), test.first);
      await test.clock.settle();
    }
    expect(test.store.batches).toHaveLength(1);
    release();
    await test.clock.settle();
    expect(test.store.batches.map(({ registers }) => registers.length)).toEqual([1, 10]);
  });

  it("serves a read of a cached register synchronously while no batch is in progress", async () => {
    const test = await startMember();
    test.request(accept("key", 5), test.first);
    await test.clock.settle();
    expect(test.request({ kind: "read", key: "key" }, test.first)).toMatchObject([{ value: bytes(5) }]);
    // A synchronous read is also fenced by epoch (R2).
    const { joint } = buildChangeEntries(test.first, [memberOf("b")]);
    expect(test.request({ kind: "read", key: "key" }, joint)).toMatchObject([{ kind: "refused", why: "behind" }]);
    expect(test.request({ kind: "read", key: "missing" }, test.first)).toEqual([]);
    // The cache miss started a batch, so this read is queued.
    expect(test.request({ kind: "read", key: "key" }, test.first)).toEqual([]);
  });

  it("confirms a ballot only if it is the last accepted one, and otherwise returns the stored value", async () => {
    const test = await startMember();
    test.request(accept("key", 5), test.first);
    test.request(prepare("key", 7), test.first);
    const asked = [["key", 5] as const, ["key", 4] as const, ["key", 7] as const, ["missing", 5] as const];
    const responses = asked.map(([key, counter]) =>
      test.request({ kind: "confirm", key, ballot: ballotOf(counter) }, test.first),
    );
    await test.clock.settle();
    const held = { kind: "observed", accepted: ballotOf(5), value: bytes(5) };
    const nothing = { kind: "observed", accepted: zeroBallot, value: undefined };
    expect(responses).toEqual([[{ kind: "confirmed" }], [held], [held], [nothing]]);
  });

  it("writes no batch for a request that changes nothing", async () => {
    const test = await startMember();
    const response = test.request({ kind: "read", key: "missing" }, test.first);
    await test.clock.settle();
    expect(response).toHaveLength(1);
    expect(test.store.batches).toEqual([]);
  });

  it("stores the register count and the highest ballot counter with each batch", async () => {
    const test = await startMember();
    test.request(accept("a", 5), test.first);
    test.request(prepare("b", 6), test.first);
    await test.clock.settle();
    test.request(accept("a", 9), test.first);
    await test.clock.settle();
    // The configuration register is counted, too.
    expect(test.store.batches.map(({ registersTotal }) => registersTotal)).toEqual([3, 3]);
    expect(test.store.batches.map(({ counter }) => counter)).toEqual([6, 9]);
    expect(test.host.registers).toBe(3);
  });

  it("reloads the promise of an evicted register from disk", async () => {
    const test = await startMember();
    test.request(prepare("key", 50), test.first);
    await test.clock.settle();
    for (let index = 0; index < 200; index++) test.request(accept(`other-${index}`, 5), test.first);
    await test.clock.settle();
    const late = test.request(accept("key", 20), test.first);
    await test.clock.settle();
    expect(late).toEqual([{ kind: "conflict", highest: ballotOf(50) }]);
  });
});

describe("R18: a storage error stops the acceptor", () => {
  const failures = [
    ["write", accept("key", 5)],
    ["get", accept("key", 5)],
    ["list", { kind: "list", after: undefined }],
  ] as const;

  it.each(failures)("responds to no request once the store's %s has failed", async (method, body) => {
    const test = await startMember();
    test.store.fail(method);
    const failed = test.request(body, test.first);
    await test.clock.settle();
    const later = test.request({ kind: "read", key: "key" }, test.first);
    const probed = test.request({ kind: "probe" }, test.first);
    await test.clock.settle();
    expect([...failed, ...later, ...probed]).toEqual([]);
    expect(test.fatal.map(({ message }) => message)).toEqual([`the disk fails at ${method}`]);
  });

  it("responds to no request of the failed batch or of the batch queued behind it", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    const first = test.request(accept("a", 5), test.first);
    await test.clock.settle();
    const second = test.request({ kind: "read", key: "a" }, test.first);
    test.store.fail("write");
    release();
    await test.clock.settle();
    expect([...first, ...second]).toEqual([]);
    expect(test.fatal).toHaveLength(1);
    expect(test.store.batches).toHaveLength(1);
  });

  it("rejects pending local operations with NOT_READY", async () => {
    const test = await startMember();
    test.store.fail("write");
    const identified = test.host
      .updateIdentity((identity) => ({ ...identity, forming: undefined }))
      .catch((error: unknown) => error);
    await test.clock.settle();
    expect(await identified).toMatchObject({ reason: "NOT_READY", outcome: "unknown" });
    await expect(test.host.adopt(cluster, [])).rejects.toMatchObject({ reason: "NOT_READY" });
  });
});

describe("a stopped AcceptorHost", () => {
  it("writes no further batch to the store, which may have been erased", async () => {
    const test = await startMember();
    const release = test.store.block("get");
    test.request(accept("key", 5), test.first);
    await test.clock.settle();
    test.host.stop();
    release();
    await test.clock.settle();
    expect(test.store.batches).toEqual([]);
  });

  it("responds to no request of the batch in progress", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    const response = test.request(accept("key", 5), test.first);
    const adopted = test.host.adopt(cluster, [test.joint]).catch((error: unknown) => error);
    await test.clock.settle();
    test.host.stop();
    release();
    await test.clock.settle();
    expect(response).toEqual([]);
    expect(test.adopted).toEqual([]);
    expect(await adopted).toMatchObject({ reason: "NOT_READY" });
  });
});

describe("R4: adopting a configuration is a barrier", () => {
  it("rejects old-epoch requests queued after the adoption, and new-epoch requests queued before it", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    const before = test.request(accept("a", 5), test.first);
    const early = test.request(accept("b", 5, 2), test.joint);
    const adoption = test.request({ kind: "adopt", links: [test.joint] });
    const late = test.request(accept("c", 5), test.first);
    const after = test.request(accept("d", 5, 2), test.joint);
    await test.clock.settle();
    expect([before, early, adoption, late, after].flat()).toEqual([]);
    release();
    await test.clock.settle();
    expect(before).toMatchObject([{ kind: "accepted" }]);
    expect(early).toEqual([{ kind: "refused", why: "behind", epoch: 1 }]);
    expect(adoption).toEqual([{ kind: "adopted", epoch: 2 }]);
    expect(late).toMatchObject([{ kind: "refused", why: "stale" }]);
    expect(after).toMatchObject([{ kind: "accepted" }]);
    expect(writtenKeys(test)).toEqual([["a", configurationKey, "d"]]);
  });

  it("the adoption is acknowledged and reported locally only after its batch and all earlier ones are durable", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    test.request(accept("a", 5), test.first);
    await test.clock.settle();
    const adoption = test.request({ kind: "adopt", links: [test.joint] });
    const late = test.request(accept("b", 5), test.first);
    await test.clock.settle();
    expect(writtenKeys(test)).toEqual([["a"]]);
    const releaseAdoption = test.store.block("write");
    release();
    await test.clock.settle();
    expect(writtenKeys(test)).toEqual([["a"], [configurationKey]]);
    expect([...adoption, ...late]).toEqual([]);
    expect(test.adopted).toEqual([]);
    releaseAdoption();
    await test.clock.settle();
    expect(adoption).toEqual([{ kind: "adopted", epoch: 2 }]);
    expect(late).toMatchObject([{ kind: "refused", why: "stale" }]);
    expect(test.adopted).toEqual([2]);
  });
});

describe("AcceptorHost.cachedPromiseOf", () => {
  it("returns the promise only if the register has a value and a higher promise", async () => {
    const test = await startMember();
    test.request(prepare("promised", 5), test.first);
    test.request(accept("accepted", 6), test.first);
    test.request({ ...accept("next", 7), next: ballotOf(8) } as FencedBody, test.first);
    await test.clock.settle();
    const promises = ["absent", "promised", "accepted", "next"].map((key) => test.host.cachedPromiseOf(key));
    expect(promises).toEqual([undefined, undefined, undefined, ballotOf(8)]);
  });
});

describe("AcceptorHost limits", () => {
  it("drops requests while the queue is full, and serves later ones", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    test.request(accept("first", 5), test.first);
    await test.clock.settle();
    const count = 70_000;
    const responses = Array.from({ length: count }, () => test.request({ kind: "read", key: "first" }, test.first));
    release();
    await test.clock.settle();
    const answered = responses.filter((response) => response.length === 1).length;
    expect(answered).toBe(65_536);
    const later = test.request({ kind: "read", key: "first" }, test.first);
    await test.clock.settle();
    expect(later).toHaveLength(1);
  });

  it("queues at most 64 MiB of values", async () => {
    const test = await startMember();
    const release = test.store.block("write");
    test.request(accept("first", 5), test.first);
    await test.clock.settle();
    const value = new Uint8Array(1024 * 1024);
    const responses = Array.from({ length: 70 }, (_, index) =>
      test.request({ kind: "accept", key: `k${index}`, ballot: ballotOf(5), value, next: undefined }, test.first),
    );
    release();
    await test.clock.settle();
    expect(responses.filter((response) => response.length === 1)).toHaveLength(64);
  });

  it("skips reserved keys when listing in pages of one key", async () => {
    const test = await startMember({ pageEntriesMax: 1, pageBytesMax: 1 });
    for (const key of ["a", "b"]) test.request(accept(key, 5), test.first);
    const [first, second] = [undefined, "a"].map((after) => test.request({ kind: "list", after }, test.first));
    await test.clock.settle();
    expect(first).toMatchObject([{ page: { keys: ["a"], last: false } }]);
    expect(second).toMatchObject([{ page: { keys: ["b"], last: true } }]);
  });

  it("tracks the durable batch numbers that peers report only for members, and forgets removed members (R19)", async () => {
    const test = await startMember();
    const [b, nonMember] = [memberOf("b"), memberOf("stranger")];
    const process = "process-of-b" as ProposerId;
    const recordSighting = (store: Member["store"], durable: number) =>
      test.host.recordSighting(store, { process, durable });
    recordSighting(b.store, 7);
    expect(test.host.seenBatchesOf(b.store)).toEqual([]);
    test.request({ kind: "adopt", links: [test.joint, test.last] });
    await test.clock.settle();
    for (const { store } of [b, nonMember]) recordSighting(store, 7);
    recordSighting(b.store, 6);
    expect([b, nonMember].map(({ store }) => test.host.seenBatchesOf(store))).toEqual([[{ process, durable: 7 }], []]);
    const { joint, last } = buildChangeEntries(test.last, [test.self, memberOf("c")]);
    test.request({ kind: "adopt", links: [joint, last] });
    await test.clock.settle();
    expect(test.host.seenBatchesOf(b.store)).toEqual([]);
  });
});
