import type { ConfigurationEntry } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { FencedBody } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";
import { createMemoryDisk } from "../memory/index.ts";
import {
  type TestHost,
  ballotOf,
  cluster,
  startAcceptorHost,
  startMember,
} from "../test-support/acceptor.test-support.ts";

const [oldX, oldY, newX, newY] = [1, 2, 3, 4].map((byte) => Uint8Array.of(byte)) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
  Uint8Array,
];
const keys = ["x", "y"];
const commit = { kind: "commit", id: "t", keys, ballots: [ballotOf(5), ballotOf(6)], next: ballotOf(7) } as const;
const proposal = { ...commit, kind: "acceptAll", values: [newX, newY], previous: [oldX, oldY] } as const;
const forget = { kind: "forget", ids: ["t"] } as const;
const prepare = (key: string, counter: number) => ({ kind: "prepare", key, ballot: ballotOf(counter) }) as const;
const accept = (key: string, counter: number, value: Uint8Array = Uint8Array.of(9)) =>
  ({ kind: "accept", key, ballot: ballotOf(counter), value, next: undefined }) as const;
const prepareAll = (counter: number, transaction?: string) =>
  ({ kind: "prepareAll", keys, ballot: ballotOf(counter), transaction }) as const;
const unmarked = { id: "t", keys, isCommitted: false };

async function start(limits: Parameters<typeof startMember>[0] = {}) {
  const disk = createMemoryDisk();
  const member = await startMember(limits, disk);
  let test: TestHost = member;
  const send = async (body: FencedBody, entry: ConfigurationEntry = member.first) => {
    const responses = test.request(body, entry);
    await test.clock.settle();
    return responses[0];
  };
  const restart = async () => {
    test.host.stop();
    await test.store.close();
    test = await startAcceptorHost(limits, disk);
  };
  /** Returns the writes of the transaction's record, in order. */
  const recordWrites = () =>
    member.store.batches.flatMap(({ meta }) =>
      meta.flatMap(([name, bytes]) => (name === "txn/t" ? [bytes === undefined ? "delete" : "put"] : [])),
    );
  return { member, send, restart, recordWrites };
}

describe("M2: an accept of several keys", () => {
  it("writes the registers and the record in one batch, which a restart finds again", async () => {
    const { member, send, restart } = await start();
    expect(await send(proposal)).toEqual({ kind: "accepted", nextPromised: true });
    expect(member.store.batches).toMatchObject([
      {
        registers: [
          ["x", {}],
          ["y", {}],
        ],
        meta: [["txn/t", {}]],
      },
    ]);
    await restart();
    expect(await send(prepareAll(8, "t"))).toMatchObject({
      reports: [
        { value: newX, previous: oldX, record: unmarked },
        { value: newY, previous: oldY, record: unmarked },
      ],
    });
  });

  it("does not restore the record when it is duplicated after the commit", async () => {
    const { send, recordWrites } = await start();
    for (const body of [proposal, commit, proposal]) await send(body);
    expect(recordWrites()).toEqual(["put", "put"]);
    expect(await send(prepare("x", 8))).toMatchObject({ record: { isCommitted: true } });
  });

  it.each([[["x", "x"]], [["x", configurationKey]]])("is rejected for the keys %j", async (invalid) => {
    const { member, send } = await start();
    expect(await send({ ...proposal, keys: invalid })).toMatchObject({ kind: "refused" });
    expect(member.store.batches).toEqual([]);
  });
});

describe("a transaction record", () => {
  it("applies to a register until it is overwritten, and is deleted with the last one", async () => {
    const { send, recordWrites } = await start();
    for (const body of [proposal, accept("x", 8)]) await send(body);
    expect(await send(prepare("x", 9))).not.toHaveProperty("record");
    expect(await send(prepare("y", 9))).toMatchObject({ record: unmarked });
    await send(accept("y", 9));
    expect(recordWrites()).toEqual(["put", "delete"]);
  });

  it("does not apply to a register that was overwritten before a restart", async () => {
    const { send, restart } = await start();
    for (const body of [proposal, accept("x", 8)]) await send(body);
    await restart();
    expect(await send(prepare("x", 9))).not.toHaveProperty("record");
  });

  it("is still marked as committed after a restart (M3)", async () => {
    const { send, restart } = await start();
    for (const body of [proposal, commit]) await send(body);
    await restart();
    expect(await send(prepare("x", 8))).toMatchObject({ record: { isCommitted: true } });
  });

  it("counts after a forget notice until the next synced batch deletes it (M4)", async () => {
    const { member, send, recordWrites } = await start();
    for (const body of [proposal, commit, forget]) await send(body);
    expect(member.store.batches).toHaveLength(2);
    expect(await send({ kind: "fetch", keys })).toMatchObject({ copies: { keys: [] }, recorded: keys });
    await send(accept("other", 8));
    expect(recordWrites()).toEqual(["put", "put", "delete"]);
    expect(await send({ kind: "fetch", keys })).toMatchObject({ copies: { keys } });
  });

  it("is flagged in a page of a scan, even if it is deleted while the page is read (M10)", async () => {
    const { member, send } = await start();
    await send(proposal);
    // The store reads the page at once, but returns it only after both keys have been overwritten.
    const list = member.store.list.bind(member.store);
    const overwritten = Promise.withResolvers<void>();
    member.store.list = (...range) => list(...range).then((page) => overwritten.promise.then(() => page));
    const responses = member.request({ kind: "scan", after: undefined, values: true }, member.first);
    await member.clock.settle();
    for (const key of keys) await send(accept(key, 8));
    overwritten.resolve();
    await member.clock.settle();
    expect(responses).toMatchObject([{ page: { values: [newX, newY], recorded: keys } }]);
  });

  it("is deleted by a copy of one of its values during a membership change (M10)", async () => {
    const { member, send } = await start();
    await send(proposal);
    void member.host.adopt(cluster, [member.first, member.joint]);
    await send({ kind: "fill", copies: { keys: ["x"], ballots: [ballotOf(5)], values: [newX] } }, member.joint);
    const promised = await send({ kind: "prepare", key: "y", ballot: ballotOf(9, 2) }, member.joint);
    expect(promised).toEqual({ kind: "promised", accepted: ballotOf(6), value: newY, floor: expect.anything() });
  });
});

describe("a promise for several keys whose values exceed a frame", () => {
  it("has no reports, except for a recovery, which gets only the values of its transaction (M6)", async () => {
    const { send } = await start({ frameBytesMax: 2_000 });
    for (const body of [proposal, accept("y", 8, new Uint8Array(1_500))]) await send(body);
    expect(await send(prepareAll(9))).toMatchObject({ kind: "promisedAll", reports: [] });
    expect(await send(prepareAll(10, "t"))).toMatchObject({
      reports: [
        { value: newX, previous: oldX },
        { accepted: ballotOf(8), value: undefined },
      ],
    });
  });
});
