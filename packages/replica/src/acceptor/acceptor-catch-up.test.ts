import { absurdJump, zeroBallot } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { ballotOf, buildChangeEntries, cluster, memberOf, startMember } from "../test-support/acceptor.test-support.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";

// Tests R5, R7 and R18 on a single store, as the source and as the target of a catch-up.

type Test = Awaited<ReturnType<typeof startMember>>;

const tombstone = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(3) });
const [old, other] = [Uint8Array.of(1), Uint8Array.of(2)];

function createCopyRequest(
  ...entries: readonly (readonly [key: string, ballot: ReturnType<typeof ballotOf>, value: Uint8Array])[]
): FencedBody {
  return {
    kind: "fill",
    copies: {
      keys: entries.map(([key]) => key),
      ballots: entries.map(([, ballot]) => ballot),
      values: entries.map(([, , value]) => value),
    },
  };
}

const createScanRequest = (values: boolean, after?: string): FencedBody => ({ kind: "scan", after, values });

let test: Test;
/** The configuration entries of the membership change. The joint one has epoch 2. */
let links: ReturnType<typeof buildChangeEntries>;

beforeEach(async () => {
  test = await startMember();
  links = buildChangeEntries(test.first, [memberOf("a"), memberOf("b")]);
});

async function send(
  body: FencedBody,
  link: Parameters<Test["request"]>[1] = links.joint,
): Promise<ResponseBody | undefined> {
  const response = test.request(body, link);
  await test.clock.settle();
  return response[0];
}

async function adoptJoint(): Promise<void> {
  const adopted = test.host.adopt(cluster, [test.first, links.joint]);
  await test.clock.settle();
  await adopted;
}

async function readStored(key: string): Promise<unknown> {
  return (await test.store.get([key]))[0];
}

describe("R7: a value copied to a new member, with a ballot from an older epoch", () => {
  it("is stored despite a higher promise, and does not lower the promise", async () => {
    await send({ kind: "prepare", key: "k", ballot: ballotOf(50) }, test.first);
    await adoptJoint();
    await send({ kind: "prepare", key: "l", ballot: ballotOf(9, 2) });
    expect(await send(createCopyRequest(["k", ballotOf(5), old], ["l", ballotOf(5), old]))).toEqual({
      kind: "filled",
      refused: [],
    });
    expect(await readStored("k")).toEqual({ promised: ballotOf(50), accepted: ballotOf(5), value: old });
    expect(await readStored("l")).toEqual({ promised: ballotOf(9, 2), accepted: ballotOf(5), value: old });
  });

  it("is acknowledged without a write if an equal or higher ballot was accepted", async () => {
    await send({ kind: "accept", key: "k", ballot: ballotOf(7), value: other, next: undefined }, test.first);
    await adoptJoint();
    const batches = test.store.batches.length;
    expect(await send(createCopyRequest(["k", ballotOf(5), old]))).toEqual({ kind: "filled", refused: [] });
    expect(await send(createCopyRequest(["k", ballotOf(7), other]))).toEqual({ kind: "filled", refused: [] });
    expect(test.store.batches).toHaveLength(batches);
    expect(await readStored("k")).toMatchObject({ accepted: ballotOf(7), value: other });
  });

  it("is stored even below the store-wide minimum promise, which becomes the register's promise", async () => {
    await send({ kind: "accept", key: "k", ballot: ballotOf(20), value: tombstone, next: undefined }, test.first);
    await send({ kind: "collect", key: "k", ballot: ballotOf(20) }, test.first);
    await adoptJoint();
    expect(await send(createCopyRequest(["k", ballotOf(5), tombstone]))).toEqual({ kind: "filled", refused: [] });
    expect(await readStored("k")).toEqual({ promised: ballotOf(20), accepted: ballotOf(5), value: tombstone });
  });
});

describe("R7: a value copied to a new member, with a ballot from the current epoch", () => {
  it("is rejected by a higher promise, without affecting the other keys of the request (C6)", async () => {
    await adoptJoint();
    await send({ kind: "prepare", key: "k", ballot: ballotOf(9, 2) });
    expect(
      await send(createCopyRequest(["j", ballotOf(3), old], ["k", ballotOf(4, 2), old], ["l", ballotOf(4, 2), old])),
    ).toEqual({
      kind: "filled",
      refused: ["k"],
    });
    expect(await readStored("k")).toEqual({ promised: ballotOf(9, 2), accepted: zeroBallot, value: undefined });
    expect(await readStored("l")).toEqual({ promised: ballotOf(4, 2), accepted: ballotOf(4, 2), value: old });
  });

  it("is rejected if a higher ballot was accepted, and acknowledged if its own ballot was", async () => {
    await adoptJoint();
    await send({ kind: "accept", key: "k", ballot: ballotOf(9, 2), value: other, next: ballotOf(10, 2) });
    expect(await send(createCopyRequest(["k", ballotOf(4, 2), old]))).toEqual({ kind: "filled", refused: ["k"] });
    expect(await send(createCopyRequest(["k", ballotOf(9, 2), other]))).toEqual({ kind: "filled", refused: [] });
    expect(await readStored("k")).toEqual({ promised: ballotOf(10, 2), accepted: ballotOf(9, 2), value: other });
  });
});

describe("a value copied to a new member during a membership change", () => {
  it("is written in one batch with the rest of its request, and acknowledged after the sync (R18)", async () => {
    await adoptJoint();
    const batches = test.store.batches.length;
    const release = test.store.block("write");
    const response = test.request(
      createCopyRequest(["k", ballotOf(4), old], ["l", ballotOf(5), tombstone]),
      links.joint,
    );
    await test.clock.settle();
    expect(response).toEqual([]);
    release();
    await test.clock.settle();
    expect(response).toEqual([{ kind: "filled", refused: [] }]);
    expect(test.store.batches.slice(batches).map(({ registers }) => registers.map(([key]) => key))).toEqual([
      ["k", "l"],
    ]);
  });

  it("is rejected unless it is sent in the joint configuration that the store has adopted (R2)", async () => {
    expect(await send(createCopyRequest(["k", ballotOf(0), old]), test.first)).toMatchObject({
      kind: "refused",
      why: "wrong-epoch",
    });
    expect(await send(createCopyRequest(["k", ballotOf(4), old]))).toMatchObject({ kind: "refused", why: "behind" });
    await adoptJoint();
    expect(await send(createCopyRequest(["k", ballotOf(4), old]), test.first)).toMatchObject({
      kind: "refused",
      why: "stale",
    });
    expect(await readStored("k")).toBeUndefined();
  });

  it("is rejected and not written if its ballot has a future epoch or an implausible counter (R1, R20)", async () => {
    await adoptJoint();
    expect(await send(createCopyRequest(["k", ballotOf(1, 3), old]))).toMatchObject({
      kind: "refused",
      why: "wrong-epoch",
    });
    expect(await send(createCopyRequest(["k", ballotOf(absurdJump * 2), old]))).toMatchObject({
      kind: "refused",
      why: "absurd-counter",
    });
    expect(await readStored("k")).toBeUndefined();
  });

  it("never overwrites the configuration register", async () => {
    await adoptJoint();
    const before = await readStored(configurationKey);
    expect(await send(createCopyRequest([configurationKey, ballotOf(900), old]))).toEqual({
      kind: "filled",
      refused: [configurationKey],
    });
    expect(await readStored(configurationKey)).toEqual(before);
  });

  it("is not cached, so that it does not evict the keys that clients use", async () => {
    await adoptJoint();
    await send({ kind: "accept", key: "hot", ballot: ballotOf(4, 2), value: other, next: undefined });
    await send(createCopyRequest(["hot", ballotOf(5), old], ["cold", ballotOf(5), old]));
    const release = test.store.block("get");
    const hot = test.request({ kind: "read", key: "hot" }, links.joint);
    await test.clock.settle();
    expect(hot).toMatchObject([{ kind: "observed", value: other }]);
    const cold = test.request({ kind: "read", key: "cold" }, links.joint);
    await test.clock.settle();
    expect(cold).toEqual([]);
    release();
    await test.clock.settle();
    expect(cold).toMatchObject([{ kind: "observed", value: old }]);
  });
});

describe("R5: a scan request", () => {
  it("is served only while the request's configuration is the durably adopted one", async () => {
    expect(await send(createScanRequest(true))).toMatchObject({ kind: "refused", why: "behind" });
    await adoptJoint();
    expect(await send(createScanRequest(true))).toMatchObject({ kind: "scanned" });
    expect(await send(createScanRequest(true), test.first)).toMatchObject({ kind: "refused", why: "stale" });
  });

  it("returns accepted values and tombstones, and skips registers that hold only a promise", async () => {
    await send({ kind: "accept", key: "a", ballot: ballotOf(4), value: other, next: undefined }, test.first);
    await send({ kind: "accept", key: "b", ballot: ballotOf(5), value: tombstone, next: undefined }, test.first);
    await send({ kind: "prepare", key: "c", ballot: ballotOf(6) }, test.first);
    await adoptJoint();
    const page = { keys: ["a", "b"], ballots: [ballotOf(4), ballotOf(5)], end: undefined, total: 3 };
    expect(await send(createScanRequest(true))).toEqual({
      kind: "scanned",
      page: { ...page, values: [other, tombstone] },
    });
    expect(await send(createScanRequest(false))).toEqual({ kind: "scanned", page: { ...page, values: undefined } });
    expect(await send(createScanRequest(false, "a"))).toMatchObject({ page: { keys: ["b"], end: undefined } });
  });
});
