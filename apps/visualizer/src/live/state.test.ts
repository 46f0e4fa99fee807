import { describe, expect, it } from "vitest";
import { StrangeAnswer, fieldsOf } from "./decode.ts";
import { type ApiResponse, type PollResult, type Membership, type NodeStatus, decodeStatus } from "./node-api.ts";
import { type LiveState, reduceLiveState, initialState, allMembersOf } from "./state.ts";
import {
  laggingMembersWarning,
  describeConfiguration,
  describeKeysCopied,
  describeTransfer,
  summarizeHealth,
  lostMajorityWarnings,
  buildMemberRows,
  buildPhaseRows,
  buildRegisterRow,
  quorumSetsOf,
  formatRole,
  describeObservedConfiguration,
  suspendedVoterWarning,
} from "./views.ts";

const okResponse = <Value>(value: Value): ApiResponse<Value> => ({ kind: "ok", value });
const createMember = (name: string, store = `store-${name}`) => ({
  name,
  storeId: store,
  peerUrl: `http://${name}:1`,
  role: "voter",
  zone: undefined,
});

const stableMembership = (epoch: number, ...names: readonly string[]): Membership => ({
  epoch,
  joint: false,
  members: names.map((name) => createMember(name)),
  joining: [],
  standbys: [],
});
const joint: Membership = {
  epoch: 2,
  joint: true,
  members: [createMember("n1"), createMember("n2"), createMember("n3")],
  joining: [
    createMember("n2"),
    createMember("n3"),
    createMember("n4"),
    createMember("n5"),
    createMember("n1", "store-new"),
  ],
  standbys: [],
};

const statusText = {
  name: "n1",
  version: "1.2.3",
  clusterId: "c",
  storeId: "store-n1",
  stage: "member",
  epoch: 1,
  joint: false,
  members: 3,
  registers: 4,
  durableSequence: 9,
  changes: [],
  pendingOperations: 0,
  held: 0,
  alarms: 2,
  insecure: false,
  machines: ["icbm"],
  collection: { waiting: 1, blockedBy: ["n3"], collected: 0 },
  standings: [
    { name: "n1", storeId: "store-n1", state: "whole", missing: 0, comparedMs: 5 },
    { name: "n2", storeId: "store-n2", state: "catching up", missing: 12, comparedMs: null },
    { name: "n3", storeId: "store-n3", state: "unheard", missing: 0, comparedMs: null },
  ],
  change: null,
  problems: [],
};
const status: NodeStatus = decodeStatus(fieldsOf(statusText));
const metrics = `quorate_node_ready 1
quorate_network_peer_up{peer="http://n2:1"} 1
quorate_network_peer_up{peer="http://n3:1"} 0`;

type PollParts = Partial<PollResult & { readonly membership: ApiResponse<Membership> }>;

function applyPoll(state: LiveState, atMs: number, parts: PollParts = {}): LiveState {
  const { membership: response = okResponse(stableMembership(1, "n1", "n2", "n3", "n4")), ...rest } = parts;
  const look = { status: okResponse(status), metrics: okResponse(metrics), ...rest };
  return reduceLiveState(reduceLiveState(state, { kind: "looked", look, atMs }), { kind: "members", response, atMs });
}
const applyFailure = (state: LiveState, atMs: number, error: unknown = new TypeError("no connection")) =>
  reduceLiveState(state, { kind: "failed", error, atMs });

describe("live view of a cluster with a witness", () => {
  const membersWithRoles = (...roles: readonly string[]) =>
    roles.map((role, index) => ({ ...createMember(`n${index + 1}`), role }));
  const createState = (membership: Membership, n2: number, n3: number): LiveState =>
    applyPoll(initialState, 0, {
      membership: okResponse(membership),
      metrics: okResponse(
        `quorate_network_peer_up{peer="http://n2:1"} ${n2}\nquorate_network_peer_up{peer="http://n3:1"} ${n3}`,
      ),
    });
  const healthy = { ...stableMembership(3), members: membersWithRoles("voter", "voter", "witness") };

  it("shows a quorum of two voters, and no warning while a failover is possible", () => {
    expect(quorumSetsOf(healthy).map(({ label }) => label)).toEqual(["2 of 2"]);
    expect(lostMajorityWarnings(createState(healthy, 0, 1))).toEqual([]);
    expect(lostMajorityWarnings(createState(healthy, 0, 0))).toHaveLength(1);
    expect(suspendedVoterWarning(createState(healthy, 1, 1))).toBeUndefined();
  });

  it("reports unavailability if the only active voter is unreachable, although two of three members are reachable", () => {
    const state = createState(
      { ...stableMembership(4), members: membersWithRoles("suspended", "voter", "witness") },
      0,
      1,
    );
    expect(lostMajorityWarnings(state)).toEqual([expect.stringContaining("0 of 1 reachable")]);
    expect(suspendedVoterWarning(state)).toMatch(/^n1 is suspended, and n2 has the only current copy/);
  });

  it("shows a returning voter as suspended until the change is committed", () => {
    const members = membersWithRoles("voter", "suspended", "witness");
    const rows = buildMemberRows(createState({ ...joint, epoch: 5, members, joining: healthy.members }, 1, 1));
    expect(rows.map((row) => `${formatRole(row)}: ${row.data}`)).toEqual([
      "voter, staying: up to date",
      "suspended, staying: stale",
      "witness, staying: none",
    ]);
  });
});

describe("live page warnings", () => {
  const peerMetrics = (...up: readonly number[]) =>
    okResponse(up.map((value, index) => `quorate_network_peer_up{peer="http://n${index + 2}:1"} ${value}`).join("\n"));

  it("report a lost majority only if enough members are known to be unreachable", () => {
    const three = { membership: okResponse(stableMembership(1, "n1", "n2", "n3")) };
    expect(lostMajorityWarnings(applyPoll(initialState, 1, { ...three, metrics: peerMetrics(1, 0) }))).toEqual([]);
    expect(lostMajorityWarnings(applyPoll(initialState, 1, { ...three, metrics: peerMetrics(0) }))).toEqual([]);
    expect(lostMajorityWarnings(applyPoll(initialState, 1, { ...three, metrics: peerMetrics(0, 0) }))).toEqual([
      "No majority: 1 of 3 reachable, 2 needed. Reads and writes are unavailable.",
    ]);
  });

  it("name the members that are lagging", () => {
    expect(laggingMembersWarning(applyPoll(initialState, 1))).toBe(
      "Lagging members: n2. One more failure may make reads and writes unavailable.",
    );
  });
});

describe("live page state", () => {
  it("keeps the last status when the node stops responding, and records the time of its last response", () => {
    const before = applyPoll(initialState, 1_000);
    const after = applyFailure(applyFailure(before, 2_000), 3_000);
    expect(after).toMatchObject({ status, failure: { kind: "silent", sinceMs: 1_000, detail: "no connection" } });
    expect(after.membership).toEqual(before.membership);
    expect(applyPoll(after, 4_000).failure).toBeUndefined();
  });

  it("distinguishes a node that never responded from a server that is not a node", () => {
    expect(applyFailure(applyFailure(initialState, 5_000), 6_000).failure).toMatchObject({
      kind: "silent",
      sinceMs: 5_000,
    });
    const strange = applyFailure(initialState, 5_000, new StrangeAnswer("no node"));
    expect(strange).toMatchObject({ status: undefined, failure: { kind: "stranger" } });
  });

  it("keeps the status and shows the node's error if only the membership request fails", () => {
    const detail = "n1 belongs to no cluster yet";
    const state = applyPoll(initialState, 1_000, { membership: { kind: "refused", reason: "NOT_READY", detail } });
    expect(state).toMatchObject({ status, membership: undefined, refusal: undefined, failure: undefined });
    expect(state.membershipProblem).toContain(detail);
    expect(applyPoll(state, 2_000).membershipProblem).toBeUndefined();
  });

  it("keeps the time of the last status while the node refuses to report a newer one", () => {
    const refused = { kind: "refused", reason: "NOT_READY", detail: "no users" } as const;
    const state = applyPoll(applyPoll(initialState, 1_000), 2_000, { status: refused });
    expect(state).toMatchObject({ status, answeredAtMs: 1_000, refusal: "no users" });
  });

  it("marks a configuration that aborts a change", () => {
    const during = applyPoll(initialState, 1, { membership: okResponse(joint) });
    const describeEnd = (members: Membership["members"]) =>
      applyPoll(during, 2, { membership: okResponse({ ...stableMembership(3), members }) })
        .seen.map(describeObservedConfiguration)
        .at(0);
    expect(describeEnd(joint.members)).toBe("n1, n2, n3 (change aborted)");
    expect(describeEnd(joint.joining)).toBe("n2, n3, n4, n5, n1");
  });

  it("lists the observed configurations newest first, up to 20", () => {
    let state = applyPoll(initialState, 1_000, { membership: okResponse(stableMembership(1, "n1")) });
    state = applyPoll(state, 2_000, { membership: okResponse(stableMembership(1, "n1")) });
    state = applyPoll(state, 3_000, { membership: okResponse(joint) });
    state = applyPoll(state, 4_000, { membership: okResponse(stableMembership(3, "n2")) });
    expect(state.seen.map((each) => [each.atMs, each.epoch, describeObservedConfiguration(each)])).toEqual([
      [4_000, 3, "n2"],
      [3_000, 2, "n1, n2, n3 and n2, n3, n4, n5, n1"],
      [1_000, 1, "n1"],
    ]);
    for (let epoch = 4; epoch < 100; epoch++)
      state = applyPoll(state, epoch, { membership: okResponse(stableMembership(epoch, "n1")) });
    expect(state.seen.length).toBeLessThanOrEqual(20);
  });
});

describe("live members table", () => {
  it("shows whether each member is reachable from this node", () => {
    const rows = buildMemberRows(applyPoll(initialState, 1_000));
    expect(rows.map(({ name, part, reach }) => [name, part, reach])).toEqual([
      ["n1", "member", "self"],
      ["n2", "member", "up"],
      ["n3", "member", "down"],
      ["n4", "member", "unknown"],
    ]);
    expect(buildMemberRows(initialState)).toEqual([]);
  });

  it("shows the replication lag of each member", () => {
    expect(buildMemberRows(applyPoll(initialState, 1_000)).map(({ name, data }) => [name, data])).toEqual([
      ["n1", "up to date"],
      ["n2", "catching up, 12 registers missing"],
      ["n3", "unknown"],
      ["n4", "unknown"],
    ]);
  });

  it("lists each store of a joint configuration once, as leaving, staying or joining", () => {
    expect(allMembersOf(joint).map(({ name, storeId, part }) => [name, storeId, part])).toEqual([
      ["n1", "store-n1", "leaving"],
      ["n2", "store-n2", "staying"],
      ["n3", "store-n3", "staying"],
      ["n4", "store-n4", "joining"],
      ["n5", "store-n5", "joining"],
      ["n1", "store-new", "joining"],
    ]);
  });

  it("shows one quorum set for a stable configuration and two for a joint one", () => {
    expect(quorumSetsOf(stableMembership(1, "n1", "n2", "n3", "n4"))).toMatchObject([{ label: "3 of 4" }]);
    const [old, next] = quorumSetsOf(joint);
    expect(old).toMatchObject({ label: "old: 2 of 3" });
    expect(next).toMatchObject({ label: "new: 3 of 5" });
    expect([...(old?.stores ?? [])]).toEqual(["store-n1", "store-n2", "store-n3"]);
    expect(describeConfiguration(stableMembership(7, "n1", "n2", "n3"))).toBe("Epoch 7, stable: quorum is 2 of 3.");
    expect(describeConfiguration(joint)).toContain("Epoch 2, joint");
  });
});

describe("membership change progress", () => {
  const reported = { phase: "JOINT", epoch: 2, keysDone: 30, keysTotal: 40, target: ["n1"] };
  const change = decodeStatus(fieldsOf({ ...statusText, change: reported })).change!;

  it("marks each phase as done, current or pending", () => {
    expect(buildPhaseRows({ ...change, phase: "CATCH_UP" }).map(({ phase, state }) => [phase, state])).toEqual([
      ["PROBING", "done"],
      ["JOINT", "done"],
      ["CATCH_UP", "now"],
      ["COMMITTING", "to-come"],
      ["ADOPTING", "to-come"],
    ]);
    const unknown = buildPhaseRows({ ...change, phase: "SOMETHING_NEW" });
    expect(unknown.every(({ state }) => state === "to-come")).toBe(true);
  });

  it("shows the number of copied keys, even if it exceeds the estimated total", () => {
    expect(describeKeysCopied({ ...change, phase: "CATCH_UP" })).toEqual({ done: 30, all: 40 });
    expect(describeKeysCopied({ ...change, phase: "CATCH_UP", keysDone: 50 })).toEqual({ done: 50, all: 50 });
    expect(describeKeysCopied({ ...change, phase: "PROBING", keysDone: 0, keysTotal: 0 })).toBeUndefined();
  });
});

describe("buildRegisterRow", () => {
  const register = {
    key: "kv/a",
    kind: "value",
    promised: "3.8.0123456789",
    accepted: "3.7.0123456789",
    bytes: 2048,
    revision: "3.7.0123456789.0",
    version: 2,
    collection: null,
  };

  it("abbreviates ballots and keeps the full ballot as a tooltip", () => {
    expect(buildRegisterRow(register, status)).toEqual({
      key: "kv/a",
      kind: "value",
      note: undefined,
      promised: { text: "3.8 0123", title: "3.8.0123456789" },
      accepted: { text: "3.7 0123", title: "3.7.0123456789" },
      version: "2",
      size: "2 KiB",
    });
  });

  it("shows the collection state of a tombstone, and no size for a register with only a promise", () => {
    const deleted = { ...register, kind: "deleted", version: null, revision: null, collection: "waiting" };
    expect(buildRegisterRow(deleted, status)).toMatchObject({ kind: "deleted", note: "waiting for n3", version: "–" });
    expect(buildRegisterRow(deleted, undefined).note).toBe("queued for collection");
    expect(buildRegisterRow({ ...deleted, collection: "trying" }, status).note).toBe("being collected");
    const promise = { ...register, kind: "promise", accepted: null, version: null, revision: null };
    expect(buildRegisterRow(promise, status)).toMatchObject({
      kind: "promise only",
      accepted: { text: "–" },
      size: "–",
    });
  });
});

describe("status response decoding", () => {
  it("names the invalid field in its error, and ignores unknown fields", () => {
    expect(() => fieldsOf("text")).toThrow(new StrangeAnswer("the response must be an object"));
    expect(() => decodeStatus(fieldsOf({ ...statusText, epoch: "1" }))).toThrow('"epoch" must be a number');
    expect(() => decodeStatus(fieldsOf({ ...statusText, machines: [1] }))).toThrow(
      '"machines" must be a list of strings',
    );
    expect(() => decodeStatus(fieldsOf({ ...statusText, collection: undefined }))).toThrow(
      "collection must be an object",
    );
    expect(decodeStatus(fieldsOf({ ...statusText, more: "of a later version" }))).toEqual(status);
  });
});

describe("the health summary", () => {
  const hung = { kind: "disk-stalled", member: "n1", message: "hung", advice: "check it", unhealthy: true };
  const down = { kind: "unreachable", member: "n3", message: "down", advice: "restart it", unhealthy: false };
  const stateWith = (problems: readonly object[], parts: PollParts = {}) =>
    applyPoll(initialState, 0, { status: okResponse(decodeStatus(fieldsOf({ ...statusText, problems }))), ...parts });

  it("gives the verdict, and the most severe problem first", () => {
    expect(summarizeHealth(stateWith([]))).toEqual({ level: "good", verdict: "n1 is healthy.", problems: [] });
    expect(summarizeHealth(stateWith([down]))?.level).toBe("warn");
    expect(summarizeHealth(stateWith([down, hung]))).toEqual({
      level: "bad",
      verdict: "n1 is not healthy.",
      problems: ["hung; check it", "down; restart it"],
    });
  });

  it("is bad without a majority", () => {
    expect(summarizeHealth(stateWith([down], { membership: okResponse(stableMembership(1, "n1", "n3")) }))?.level).toBe(
      "bad",
    );
  });

  it("is bad while the node cannot serve requests, also for a standby", () => {
    const standby = okResponse({ ...status, stage: "blank", role: "standby" });
    const summaryWith = (ready: number) =>
      summarizeHealth(stateWith([], { status: standby, metrics: okResponse(`quorate_node_ready ${ready}`) }));
    expect(summaryWith(1)?.level).toBe("good");
    expect(summaryWith(0)).toMatchObject({ level: "bad", problems: [expect.stringContaining("not reach a quorum")] });
  });

  it("says what a node outside the cluster is doing", () => {
    const verdictOf = (stage: string) =>
      summarizeHealth(stateWith([], { status: okResponse({ ...status, stage }) }))?.verdict;
    expect(verdictOf("blank")).toBe("n1 is waiting to join a cluster.");
    expect(verdictOf("retired")).toBe("n1 was removed from the cluster.");
  });

  it("keeps a member with a hung disk from showing as up to date", () => {
    expect(buildMemberRows(stateWith([hung]))[0]).toMatchObject({ name: "n1", data: "disk hung", isFaulty: true });
  });
});

it("a running change shows the bytes copied, the rate and the time left", () => {
  const counts = { phase: "CATCH_UP", epoch: 2, keysDone: 1, keysTotal: 2, target: [], bytesDone: 3 * 2 ** 20 };
  const describeWith = (estimates: object) =>
    describeTransfer(decodeStatus(fieldsOf({ ...statusText, change: { ...counts, ...estimates } })).change!);
  expect(describeWith({})).toBe("3 MiB copied");
  expect(describeWith({ bytesPerSecond: 2_048, remainingMs: 42_000 })).toBe("3 MiB copied, 2 KiB/s, about 42 s left");
});
