import type { ConfigurationEntry } from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import {
  ballotOf,
  buildChangeEntries,
  cluster,
  buildGrowthHistory,
  memberOf,
} from "../test-support/acceptor.test-support.ts";
import type { DurableState, Identity } from "../encoding/durable-state.ts";
import { Fence } from "./fence.ts";
import type { ControlBody, FencedBody, FrameHeader } from "../api/frame.ts";

const self = memberOf("self");
const { first, joint, last } = buildGrowthHistory([self, memberOf("b"), memberOf("c")]);
const blank: Identity = { store: self.store, cluster: undefined, forming: undefined, reservation: undefined };

const createState = (history: readonly ConfigurationEntry[], identity: Partial<Identity> = {}): DurableState => ({
  identity: { ...blank, cluster: history.length === 0 ? undefined : cluster, ...identity },
  history,
  seen: new Map(),
  floor: zeroBallot,
  level: 1,
});
const createHeader = (link: ConfigurationEntry | undefined, change: Partial<FrameHeader> = {}): FrameHeader => ({
  cluster,
  to: self.store,
  epoch: link?.configuration.epoch ?? 0,
  configuration: link?.configuration.id ?? "",
  ...change,
});
const check = (state: DurableState, header: FrameHeader, body: FencedBody | ControlBody) =>
  new Fence(
    () => state,
    () => true,
  ).check(header, body);

const reserve: ControlBody = { kind: "reserve", token: "t", list: ["self=x"], former: "store-f" as StoreId };
const adopt: ControlBody = { kind: "adopt", links: [last] };
const probe: ControlBody = { kind: "probe" };
const fenced: readonly FencedBody[] = [
  { kind: "prepare", key: "k", ballot: ballotOf(1) },
  { kind: "accept", key: "k", ballot: ballotOf(1), value: new Uint8Array(1), next: undefined },
  { kind: "read", key: "k" },
  { kind: "list", after: undefined },
  { kind: "install", link: last },
  { kind: "announce", progress: { phase: "JOINT", epoch: 3, keysDone: 0, keysTotal: 0, bytesDone: 0, target: [] } },
];
const all: readonly (FencedBody | ControlBody)[] = [...fenced, adopt, probe];

describe("R12: a request must address this cluster and this store", () => {
  const member = createState([first, joint, last]);

  it.each(all)("rejects $kind for another cluster", (body) => {
    expect(check(member, createHeader(last, { cluster: "other" }), body)).toMatchObject({ why: "wrong-cluster" });
  });

  it.each(all)("rejects $kind for another store", (body) => {
    const header = createHeader(last, { to: "store-other" as StoreId });
    expect(check(member, header, body)).toMatchObject({ why: "wrong-store" });
  });

  it.each([...fenced, adopt])("rejects $kind without a cluster id", (body) => {
    expect(check(member, createHeader(last, { cluster: "" }), body)).toMatchObject({ why: "wrong-cluster" });
    expect(check(createState([]), createHeader(last, { cluster: "" }), body)).toMatchObject({ why: "wrong-cluster" });
  });

  it.each([probe, reserve])("admits $kind without a cluster id or store id before the cluster exists", (body) => {
    expect(check(createState([]), createHeader(undefined, { cluster: "", to: "" }), body)).toBeUndefined();
  });

  it.each([...fenced, adopt])("rejects $kind without a store id", (body) => {
    expect(check(member, createHeader(last, { to: "" }), body)).toMatchObject({ why: "wrong-store" });
  });
});

describe("R2: a request must carry the current configuration", () => {
  it.each(fenced)("admits $kind with the current epoch and configuration id", (body) => {
    expect(check(createState([first, joint, last]), createHeader(last), body)).toBeUndefined();
  });

  it.each(fenced)("rejects $kind from an older epoch, and returns the configurations since that epoch", (body) => {
    const state = createState([first, joint, last]);
    expect(check(state, createHeader(first), body)).toEqual({
      kind: "refused",
      why: "stale",
      links: [first, joint, last],
    });
    expect(check(state, createHeader(joint), body)).toEqual({ kind: "refused", why: "stale", links: [joint, last] });
  });

  it.each(fenced)("rejects $kind from a newer epoch, and returns the store's own epoch", (body) => {
    expect(check(createState([first]), createHeader(last), body)).toEqual({ kind: "refused", why: "behind", epoch: 1 });
  });

  it.each(fenced)("rejects $kind with epoch 0 if the store has no configuration", (body) => {
    expect(check(createState([]), createHeader(first), body)).toEqual({ kind: "refused", why: "behind", epoch: 0 });
  });

  it("returns at most 64 configurations in one rejection", () => {
    const history: ConfigurationEntry[] = [first];
    while (history.length < 201) {
      const change = buildChangeEntries(history.at(-1) ?? first, [self]);
      history.push(change.joint, change.last);
    }
    const rejection = check(createState(history), createHeader(history[9]), { kind: "read", key: "k" });
    expect(rejection).toEqual({ kind: "refused", why: "stale", links: history.slice(9, 73) });
  });
});

describe("R3: one epoch has one configuration", () => {
  it.each(fenced)("returns a fatal error for $kind with the current epoch but another configuration id", (body) => {
    const header = createHeader(last, { configuration: "forged" });
    expect(check(createState([first, joint, last]), header, body)).toBeInstanceOf(Error);
  });
});

describe("R12: a store outside the current configuration does not vote", () => {
  const removed = buildChangeEntries(last, [memberOf("b"), memberOf("c")]);
  const retired = createState([first, joint, last, removed.joint, removed.last]);

  it.each(fenced)("a retired store rejects $kind", (body) => {
    expect(check(retired, createHeader(removed.last), body)).toMatchObject({ why: "not-voting" });
  });

  it("a store that is being removed still votes in the joint configuration", () => {
    const leaving = createState([first, joint, last, removed.joint]);
    expect(check(leaving, createHeader(removed.joint), { kind: "read", key: "k" })).toBeUndefined();
  });

  it("a retired store still admits adopt and probe requests, and reports that it is retired", () => {
    for (const body of [adopt, probe]) expect(check(retired, createHeader(undefined), body)).toBeUndefined();
    const probed = new Fence(
      () => retired,
      () => true,
    ).probeResponse("self");
    expect(probed).toMatchObject({ kind: "probed", answer: { stage: "retired", cluster } });
  });
});

describe("bootstrap: only a blank store can be reserved", () => {
  it.each([
    ["a blank store admits a reservation", [], undefined],
    ["a member rejects a reservation", [first], { why: "reserved" }],
    ["a joining store rejects a reservation", [joint], { why: "reserved" }],
  ])("%s", (_, history, expected) => {
    const result = check(createState(history), createHeader(undefined, { cluster: "", to: "" }), reserve);
    if (expected === undefined) expect(result).toBeUndefined();
    else expect(result).toMatchObject(expected);
  });

  it.each([
    ["blank", []],
    ["member", [first]],
    ["member", [joint]],
  ] as const)("a probe reports the stage of a %s store", (stage, history) => {
    expect(
      new Fence(
        () => createState(history),
        () => true,
      ).probeResponse("self"),
    ).toMatchObject({ answer: { node: "self", stage } });
  });
});
