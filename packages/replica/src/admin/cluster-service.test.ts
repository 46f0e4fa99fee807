import type { StepName } from "@quorate/membership";
import { afterEach, describe, expect, it } from "vitest";
import type { Frame } from "../api/frame.ts";
import { createMemoryDisk } from "../memory/index.ts";
import { type TestClusterOptions, type TestNode, toTargets } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { type ChangeMessage, abortChange, readChangeStatus, streamChange } from "./cluster-service.ts";
import { type AdminHost, membershipOf } from "./host.ts";
import { MemberWatches } from "./member-watches.ts";
import { type MembershipChange, type ReceivedOptions, parseChangeOptions } from "./requests.ts";
import type { ChangeReport } from "./results.ts";

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Runs at each step of every coordinator. */
let onStep: (step: string) => Promise<void>;

async function start(options: TestClusterOptions = {}, names = ["n1", "n2", "n3"]) {
  onStep = async () => {};
  cluster = await startVirtualCluster(names, 7, { ...options, failpoint: (step) => onStep(step) });
  return cluster.nodes as readonly [TestNode, TestNode, TestNode];
}

/** Holds the first coordinator that reaches a step. Resolves then, with the function that lets it continue. */
function holdAt(wanted: StepName): Promise<() => void> {
  return new Promise((resolve) => {
    onStep = async (step) => {
      if (step !== wanted) return;
      onStep = async () => {};
      await new Promise<void>((release) => resolve(release));
    };
  });
}

function hostOf(node: TestNode): AdminHost {
  const membership = () => membershipOf(node.replica.status().configuration);
  return {
    clock: cluster.clock,
    replica: () => node.replica,
    header: () => ({ clusterId: "", member: node.node, epoch: membership().epoch }),
    membership,
    zoneOf: () => undefined,
    parseAddress: (text) => text,
    isSameAddress: (one, other) => one === other,
    health: () => ({ unreachable: [] }),
  };
}

function streamInto<Message>(messages: Message[]) {
  return { unsent: 0, isClosed: () => false, onClose: () => {}, write: (each: Message) => void messages.push(each) };
}

/** Resolves with the last message of a change. */
async function call(
  node: TestNode,
  change: MembershipChange,
  options: ReceivedOptions = {},
  messages: ChangeMessage[] = [],
) {
  await streamChange(
    hostOf(node),
    change,
    parseChangeOptions(change, options),
    streamInto(messages),
    cluster.now() + 60_000,
  );
  return messages.at(-1);
}

const add = ({ node, address }: TestNode) => ({ kind: "add", name: node, peerUrl: address }) as const;
const setTo = (nodes: readonly TestNode[]) =>
  ({ kind: "set", members: toTargets(nodes).map(({ node, address }) => ({ name: node, peerUrl: address })) }) as const;
const epochOf = (node: TestNode): number => hostOf(node).header().epoch;
const changesAt = async (node: TestNode) => (await readChangeStatus(hostOf(node), cluster.now() + 1_000)).changes;

async function wipe(node: TestNode, address?: string): Promise<void> {
  node.crash();
  node.disk = createMemoryDisk();
  await node.restart(address);
}

describe("the result of a change", () => {
  it("is reported by every member after the coordinator has removed itself, and after restarts", async () => {
    const [n1, n2, n3] = await start();
    const n4 = await cluster.start("n4");
    const last = await call(n1, setTo([n2, n3, n4]), { changeId: "swap" });
    const result = {
      id: "swap",
      state: "DONE",
      epoch: 4,
      members: ["n2", "n3", "n4"],
      added: ["n4"],
      removed: ["n1"],
      moved: [],
    };
    expect(last).toMatchObject({ phase: "DONE", changeId: "swap", result });
    n1.crash();
    for (const node of [n2, n3, n4]) node.crash();
    for (const node of [n2, n3, n4]) await node.restart();
    await cluster.pause(1_000);
    for (const node of [n2, n3, n4]) expect((await changesAt(node)).at(-1)).toEqual(result);
  });

  it("reaches a member that was down, and survives backups", async () => {
    const [n1, , n3] = await start();
    n3.crash();
    await call(n1, add(await cluster.start("n4")), { changeId: "grow" });
    await (await n1.replica.cut(cluster.now() + 5_000)).close();
    await n3.restart();
    await cluster.until("n3 has the latest configuration", () => epochOf(n3) === epochOf(n1) && epochOf(n1) > 5);
    expect((await changesAt(n3)).at(-1)).toMatchObject({ id: "grow", state: "DONE" });
  });

  it("is not DONE before a majority of the new members has adopted it", async () => {
    const [n1] = await start();
    const added = [await cluster.start("n4"), await cluster.start("n5"), await cluster.start("n6")] as const;
    const held = holdAt("reconfig-adopt-stable");
    const changing = call(n1, setTo(added));
    const release = await held;
    for (const { address } of added.slice(1)) cluster.network.disconnect(address);
    release();
    await cluster.until("n4 has adopted the commit", () => epochOf(added[0]) === 5);
    await cluster.pause(1_000);
    expect((await changesAt(added[0])).at(-1)?.state).toBe("COMMITTED");
    added[1].crash();
    await added[1].restart();
    await changing;
    expect((await changesAt(added[0])).at(-1)?.state).toBe("DONE");
  });

  it("has the cause of an abort", async () => {
    const [n1, n2] = await start();
    const n4 = await cluster.start("n4");
    void holdAt("reconfig-adopt-joint").then((release) => [n4.crash(), release()]);
    const messages: ChangeMessage[] = [];
    await expect(call(n1, add(n4), {}, messages)).rejects.toMatchObject({ reason: "RECONFIG_ABORTED" });
    const result = {
      state: "ABORTED",
      abortCause: "UNREACHABLE",
      detail: expect.stringContaining("n4 at memory://n4"),
    };
    expect(messages.at(-1)).toMatchObject({ phase: "ABORTED", result });
    expect((await changesAt(n2)).at(-1)).toEqual(messages.at(-1)?.result);
  });

  it("is kept for the last eight changes", async () => {
    const [n1] = await start({}, ["n1"]);
    for (let index = 0; index < 5; index++) {
      await call(n1, add(await cluster.start(`m${index}`)), { changeId: `add-${index}` });
      await call(n1, { kind: "remove", name: `m${index}` }, { changeId: `remove-${index}` });
    }
    const ids = [1, 2, 3, 4].flatMap((index) => [`add-${index}`, `remove-${index}`]);
    expect((await changesAt(n1)).map(({ id }) => id)).toEqual(ids);
  });
});

describe("a request that repeats a change ID", () => {
  it("returns the result on any member, and does not undo a later change", async () => {
    const [n1, n2, n3] = await start();
    const n4 = await cluster.start("n4");
    const options = { changeId: "grow", expectedEpoch: "3" };
    const first = await call(n1, setTo([n1, n2, n3, n4]), options);
    await call(n1, { kind: "remove", name: "n3" });
    expect((await call(n2, setTo([n1, n2, n3, n4]), options))?.result).toEqual(first?.result);
    expect(epochOf(n2)).toBe(7);
    await expect(call(n2, setTo([n1, n2]), options)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  });

  it("is rejected by the replica itself", async () => {
    const [n1, n2] = await start();
    await call(n1, add(await cluster.start("n4")), { changeId: "x" });
    const request = {
      target: toTargets([n1, n2]),
      replace: [],
      expectedEpoch: undefined,
      dryRun: false,
      identity: { id: "x" },
    };
    await expect(n1.replica.reconfigure(request, () => {}, cluster.now() + 5_000)).rejects.toThrow("has the ID x");
  });

  it.each<StepName>([
    "reconfig-probe",
    "reconfig-decide-joint",
    "reconfig-adopt-joint",
    "reconfig-list",
    "reconfig-decide-stable",
    "reconfig-install",
    "reconfig-adopt-stable",
  ])("completes the change once if its coordinator dies at %s", async (step) => {
    const [n1, n2] = await start();
    const change = add(await cluster.start("n4"));
    const held = holdAt(step);
    void call(n1, change, { changeId: "grow" }).catch(() => {});
    await held;
    n1.crash();
    expect(await call(n2, change, { changeId: "grow" })).toMatchObject({
      epoch: 5,
      result: { id: "grow", state: "DONE" },
    });
  });

  it("follows a first attempt that is still probing on the same node", async () => {
    const [n1] = await start();
    const change = add(await cluster.start("n4"));
    const held = holdAt("reconfig-probe");
    const first = call(n1, change, { changeId: "grow" });
    cluster.clock.after(300, await held);
    await expect(call(n1, change, { changeId: "other" })).rejects.toMatchObject({ metadata: { changeId: "grow" } });
    expect((await call(n1, change, { changeId: "grow" }))?.result).toEqual((await first)?.result);
  });

  it("finds the change through a member that has missed it", async () => {
    const [n1, , n3] = await start({ limits: { watchMs: 60_000 } });
    const change = add(await cluster.start("n4"));
    n3.crash();
    await call(n1, change, { changeId: "grow" });
    await n3.restart();
    expect(epochOf(n3)).toBe(3);
    expect((await call(n3, change, { changeId: "grow" }))?.result).toMatchObject({ state: "DONE", epoch: 4 });
  });

  it("reports an abort again", async () => {
    const [n1, n2] = await start();
    const change = add(await cluster.start("n4"));
    const held = holdAt("reconfig-list");
    void call(n1, change, { changeId: "grow" }).catch(() => {});
    await held;
    n1.crash();
    await abortChange(hostOf(n2), cluster.now() + 5_000);
    const messages: ChangeMessage[] = [];
    await expect(call(n2, change, { changeId: "grow" }, messages)).rejects.toMatchObject({
      reason: "RECONFIG_ABORTED",
    });
    expect(messages).toMatchObject([{ phase: "ABORTED", result: { abortCause: "REQUESTED" } }]);
  });

  it("is refused at the previous release's format level, whose configurations have no records", async () => {
    const [n1] = await start({ firstLevel: 7 });
    const change = add(await cluster.start("n4"));
    await expect(call(n1, change, { changeId: "grow" })).rejects.toMatchObject({ reason: "MEMBER_OUTDATED" });
    expect(await call(n1, change)).not.toHaveProperty("result");
    expect(n1.replica.status().configuration).not.toHaveProperty("changes");
    await call(n1, { kind: "upgrade" });
    expect((await call(n1, { kind: "remove", name: "n4" }, { changeId: "shrink" }))?.result?.state).toBe("DONE");
  });
});

describe("a member list", () => {
  it.each([undefined, "memory://elsewhere"])("fills a wiped member again, at the address %s", async (address) => {
    const [n1, n2, n3] = await start();
    await cluster.put(n1, "k", "v");
    await wipe(n3, address);
    expect((await call(n1, setTo([n1, n2, n3]), { dryRun: true }))?.phase).toBe("DONE");
    expect(n3.replica.status().stage.kind).toBe("blank");
    const last = await call(n1, setTo([n1, n2, n3]));
    expect(last).toMatchObject({ silent: [], result: { added: ["n3"], removed: ["n3"], moved: [] } });
    n1.crash();
    expect(await cluster.get(n3, "k")).toBe("v");
  });

  it("changes nothing if a member is only down, and names it", async () => {
    const [n1, n2, n3] = await start();
    expect(await call(n1, setTo([n1, n2, n3]))).toMatchObject({ epoch: 3, silent: [] });
    n3.crash();
    await cluster.start("stranger", { address: n3.address });
    expect(await call(n1, setTo([n1, n2, n3]))).toMatchObject({ epoch: 3, silent: ["n3"] });
  });

  it("fails with the cause if the member's node has a store that cannot join", async () => {
    const [n1, n2, n3] = await start();
    await wipe(n3);
    await n3.replica.form();
    await expect(call(n1, setTo([n1, n2, n3]))).rejects.toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
  });

  it("leaves a wiped member alone with keepStores", async () => {
    const [n1, n2, n3] = await start();
    await wipe(n3);
    expect(await call(n1, { ...setTo([n1, n2, n3]), keepStores: true })).toMatchObject({ epoch: 3 });
  });

  it("changes a URL without reading or copying a key", async () => {
    const kinds: string[] = [];
    const count = ({ messages }: Pick<Frame, "messages">) => kinds.push(...messages.map(({ body }) => body.kind));
    const [n1, n2, n3] = await start({
      transport: (inner) => ({
        ...inner,
        connect: (address) => inner.connect(address),
        close: () => inner.close(),
        listen: (receive) => inner.listen((frame, from) => [count(frame), receive(frame, from)]),
      }),
    });
    const move = async (address: string) => {
      n3.crash();
      await n3.restart(address);
      await cluster.pause(2_000);
      kinds.length = 0;
      let ofJoint: string[] = [];
      onStep = async (step) => void (step === "reconfig-install" && (ofJoint = [...kinds]));
      const last = await call(n1, setTo([n1, n2, n3]));
      expect(last).toMatchObject({ keysDone: 0, result: { added: [], removed: [], moved: ["n3"] } });
      expect(ofJoint).toContain("accept");
      return ofJoint.filter((kind) => ["scan", "list", "fill"].includes(kind));
    };
    expect(await move("memory://empty")).toEqual([]);
    await Promise.all(Array.from({ length: 500 }, (_, index) => cluster.put(n1, `k${index}`, "v")));
    expect(await move("memory://full")).toEqual([]);
    n1.crash();
    expect(await cluster.get(n3, "k499")).toBe("v");
  });
});

describe("an expected epoch", () => {
  it.each([
    ["reconfig-probe", 1],
    ["reconfig-decide-joint", 2],
  ] as const)("stays valid if a backup is taken at %s", async (step, attempts) => {
    const [n1, n2] = await start();
    const [held, messages] = [holdAt(step), [] as ChangeMessage[]];
    const changing = call(n1, add(await cluster.start("n4")), { expectedEpoch: "3", changeId: "grow" }, messages);
    const release = await held;
    await (await n2.replica.cut(cluster.now() + 5_000)).close();
    await cluster.pause(200);
    release();
    expect((await changing)?.result?.state).toBe("DONE");
    expect(messages.filter(({ phase }) => phase === "JOINT")).toHaveLength(attempts);
  });

  it("stays valid after a backup, but not after a membership change", async () => {
    const [n1] = await start();
    await (await n1.replica.cut(cluster.now() + 5_000)).close();
    expect(epochOf(n1)).toBeGreaterThan(3);
    await call(n1, add(await cluster.start("n4")), { expectedEpoch: "3" });
    for (const expectedEpoch of ["3", String(epochOf(n1) - 1), "99"]) {
      const rejection = { reason: "EPOCH_MISMATCH", metadata: { epoch: String(epochOf(n1)) } };
      await expect(call(n1, { kind: "remove", name: "n4" }, { expectedEpoch })).rejects.toMatchObject(rejection);
    }
  });

  it.each([{}, { expectedEpoch: "5" }])(
    "of %o is applied to the latest members by a node that lags",
    async (options) => {
      const [n1, , n3] = await start({ limits: { watchMs: 60_000 } });
      n3.crash();
      await call(n1, add(await cluster.start("n4")));
      await n3.restart();
      const last = await call(n3, add(await cluster.start("n5")), options);
      expect(last?.result?.members).toEqual(["n1", "n2", "n3", "n4", "n5"]);
    },
  );
});

it("rejects a change through a node without a cluster, so that the client tries another", async () => {
  const [n1] = await start();
  await expect(call(await cluster.start("n4"), add(n1))).rejects.toMatchObject({
    reason: "NOT_READY",
    outcome: "not-applied",
  });
});

it("streams the members and a change that another node coordinates", async () => {
  const [n1, n2] = await start();
  const watches = new MemberWatches(hostOf(n2), () => true);
  const [plain, full] = [[], []] as [object[], { changes?: readonly ChangeReport[]; progress?: object }[]];
  const streams = [
    watches.serve({ withChanges: false }, streamInto(plain)),
    watches.serve({ withChanges: true }, streamInto<object>(full)),
  ];
  void holdAt("reconfig-decide-stable").then((release) => cluster.clock.after(200, release));
  await call(n1, add(await cluster.start("n4")), { changeId: "grow" });
  await cluster.until(
    "the watch has the result",
    () => full.at(-1)?.changes?.at(-1)?.state === "DONE" && full.length > 2,
  );
  const running = full.find(({ changes }) => changes?.at(-1)?.state === "RUNNING");
  expect(running).toMatchObject({ joint: true, progress: { changeId: "grow" } });
  const sent = full.length;
  await cluster.pause(1_000);
  expect(full).toHaveLength(sent);
  expect(plain).toMatchObject([3, 4, 5].map((epoch) => ({ header: { epoch } })));
  expect(plain[0]).not.toHaveProperty("changes");
  watches.drain();
  for (const stream of streams) await expect(stream).rejects.toMatchObject({ reason: "DRAINING" });
});
