import { afterEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure, seededRandom, testLimits } from "../test-support/cluster.test-support.ts";
import type { Change } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`fault tests: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Appends a tag to the text in the register. */
const append =
  (tag: string): Change<undefined> =>
  (current) => {
    const before = current === undefined ? "" : new TextDecoder().decode(current.payload);
    return { kind: "write", payload: new TextEncoder().encode(`${before}${tag};`), output: undefined };
  };

type AppendOutcome = "applied" | "not-applied" | "unknown";

/** Appends unique tags through random nodes until it is stopped, and records the outcome of each append. */
function startAppending(nodes: () => readonly TestNode[], random: { uint32(): number }) {
  const outcomes = new Map<string, AppendOutcome>();
  let running = true;
  let last = 0;
  const runClient = async () => {
    while (running) {
      const serving = nodes();
      const node = serving[random.uint32() % serving.length];
      const tag = `t${++last}`;
      if (node === undefined) throw new Error("no node to write through");
      const result = await node.replica
        .change("log", append(tag), cluster.now() + 1500)
        .catch((error: unknown) => error);
      outcomes.set(tag, result instanceof OperationError ? result.outcome : "applied");
      await cluster.pause(1);
    }
  };
  const workers = Promise.all(Array.from({ length: 4 }, runClient));
  return {
    fates: outcomes,
    stop: async () => {
      running = false;
      await workers;
    },
  };
}

/** Asserts that acknowledged tags appear exactly once, unknown ones at most once, and the others never. */
function expectOutcomes(text: string, outcomes: ReadonlyMap<string, AppendOutcome>): void {
  const counts = new Map<string, number>();
  for (const tag of text.split(";").slice(0, -1)) counts.set(tag, (counts.get(tag) ?? 0) + 1);
  const wrong = [...outcomes].filter(([tag, outcome]) => {
    const count = counts.get(tag) ?? 0;
    return outcome === "applied" ? count !== 1 : outcome === "unknown" ? count > 1 : count !== 0;
  });
  expect(wrong).toEqual([]);
}

describe("a cluster on a lossy network", () => {
  it("applies every acknowledged operation exactly once and every unknown one at most once", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const random = seededRandom(seed);
    cluster.network.filter(() => (random.uint32() % 100 < 20 ? "drop" : "deliver"));
    const load = startAppending(() => cluster.nodes, random);
    await cluster.until(
      "enough operations were applied",
      () => [...load.fates.values()].filter((outcome) => outcome === "applied").length > 60,
      30_000,
    );
    cluster.network.filter(undefined);
    await load.stop();
    expectOutcomes((await cluster.get(cluster.node("a"), "log")) ?? "", load.fates);
  });

  it("applies operations exactly once despite node crashes and membership changes", async () => {
    cluster = await startVirtualCluster(["a", "b", "c", "d", "e"], seed);
    const random = seededRandom(seed);
    const [a, b, c, d, e] = cluster.nodes as [TestNode, TestNode, TestNode, TestNode, TestNode];
    cluster.network.filter(() => (random.uint32() % 100 < 3 ? "drop" : "deliver"));
    const load = startAppending(() => [a, c], random);
    for (let index = 0; index < 60; index++) await cluster.put(a, `k${index}`, `v${index}`);
    b.crash();
    const f = await cluster.add("f");
    await reconfigure(a, [a, c, d, e, f]);
    d.crash();
    await d.restart();
    await reconfigure(c, [a, c, d]);
    cluster.network.filter(undefined);
    await load.stop();
    expectOutcomes((await cluster.get(d, "log")) ?? "", load.fates);
    for (let index = 0; index < 60; index++) expect(await cluster.get(c, `k${index}`)).toBe(`v${index}`);
  });
});

describe("R10: a membership change whose new members cannot join", () => {
  it("is aborted automatically within its timeout if they become unreachable, and writes resume", async () => {
    const names: string[] = [];
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const late = await cluster.add("late", async (name) => {
      names.push(name);
      if (name === "reconfig-adopt-joint" && cut)
        for (const node of [d, e, f]) cluster.network.disconnect(node.address);
    });
    let cut = false;
    await reconfigure(a, [a, b, c, late]);
    const [d, e, f] = [await cluster.add("d"), await cluster.add("e"), await cluster.add("f")];
    cut = true;
    const change = reconfigure(late, [late, d, e, f]).catch((error: unknown) => error);
    const isJoint = () => b.replica.status().configuration?.kind === "joint";
    await cluster.until("the joint configuration is adopted", isJoint);
    await cluster.until(
      "writes resume",
      async () => {
        const written = await b.replica.change("k", append("after"), cluster.now() + 200).catch(() => undefined);
        return written !== undefined;
      },
      testLimits.change.reachMs + 1000,
    );
    expect(isJoint()).toBe(false);
    expect(await cluster.get(c, "k")).toContain("after;");
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED", outcome: "not-applied" });
  });

  it("is rejected with CLUSTER_ID_MISMATCH if a new node belongs to another cluster", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const stranger = await cluster.add("stranger");
    await stranger.replica.form();
    const rejection = { reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" };
    await expect(reconfigure(a, [a, b, c, stranger])).rejects.toMatchObject(rejection);
  });

  it("is rejected without changing the epoch if a new node does not respond", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const gone = await cluster.add("gone");
    gone.crash();
    await expect(reconfigure(a, [a, b, c, gone])).rejects.toMatchObject({
      reason: "MEMBER_UNREACHABLE",
      outcome: "not-applied",
    });
    expect(a.replica.status().configuration?.epoch).toBe(3);
  });
});

describe("concurrent membership changes", () => {
  it("rejects a second change while one is running, and reports the running change's target", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const d = await cluster.add("d");
    const first = reconfigure(a, [a, b, c, d]);
    await expect(reconfigure(a, [a, b])).rejects.toMatchObject({
      reason: "RECONFIG_IN_PROGRESS",
      metadata: { target: "a,b,c,d" },
    });
    await first;
  });

  it("queues a second change if the first is only waiting for a dead member to adopt its configuration", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const d = await cluster.add("d");
    c.crash();
    const first = reconfigure(a, [a, b, c, d]);
    await cluster.until("the new node is a member", () => d.replica.status().stage.kind === "member");
    await reconfigure(a, [a, b, d]);
    await first;
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 7 });
  });

  it("rejects a queued change if the node is closed while it waits", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    const d = await cluster.add("d");
    c.crash();
    const first = reconfigure(a, [a, b, c, d]).catch((error: unknown) => error);
    await cluster.until("the new node is a member", () => d.replica.status().stage.kind === "member");
    const second = reconfigure(a, [a, b, d]).catch((error: unknown) => error);
    await a.replica.close();
    expect(await first).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(await second).toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
  });

  it("aborts a change on request, and can repeat it after the new node is reformatted", async () => {
    cluster = await startVirtualCluster(["a", "b", "c"], seed);
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    let hold = true;
    const { promise: held, resolve: reached } = Promise.withResolvers<void>();
    const slow = await cluster.add("slow", async (name) => {
      if (name !== "reconfig-list" || !hold) return;
      reached();
      await cluster.until("released", () => !hold);
    });
    hold = false;
    await reconfigure(a, [a, b, c, slow]);
    const d = await cluster.add("d");
    hold = true;
    const change = reconfigure(slow, [a, b, c, slow, d]).catch((error: unknown) => error);
    await held;
    const link = a.replica.abort(cluster.now() + 20_000);
    await cluster.until("the abort is adopted", () => a.replica.status().configuration?.kind === "stable");
    hold = false;
    expect((await link).configuration).toMatchObject({ kind: "stable" });
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED" });
    await cluster.until("the new node is retired", () => d.replica.status().stage.kind === "retired");
    expect(d.replica.status().stage).toEqual({ kind: "retired", removed: false });
    await d.replica.reformat();
    await reconfigure(b, [a, b, c, slow, d]);
    expect(d.replica.status().stage).toEqual({ kind: "member" });
  });
});
