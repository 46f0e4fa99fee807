import { afterEach, describe, expect, it } from "vitest";
import type { Change } from "../api/change.ts";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import type { ResponseBody, Frame, RequestBody } from "../api/frame.ts";
import { compareRevisions } from "../test-support/ledger.test-support.ts";
import type { PeerConnection } from "../api/ports.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// Tests garbage collection (R14) with complete replicas, on the in-memory store and network.

const seed = Number(process.env["SEED"]);
console.info(`collection tests: SEED=${seed}`);

// The settle time is shorter than the round timeout, so a retry can find that its key was already collected.
const limits = { settleMs: 100 };
let cluster: VirtualCluster;
afterEach(() => cluster.close());

type Body = RequestBody | ResponseBody;
const hasBodyKind = ({ messages }: Frame, ...kinds: readonly Body["kind"][]): boolean =>
  messages.some(({ body }) => kinds.includes(body.kind));
const hasMessageKind = ({ messages }: Frame, kind: "question" | "answer"): boolean =>
  messages.some((message) => message.kind === kind);

const append =
  (text: string): Change<string> =>
  (current) => {
    const all = (current === undefined ? "" : decodeText(current.payload)) + text;
    return { kind: "write", payload: encodeText(all), output: all };
  };

const registerCountOf = ({ replica }: TestNode): number => replica.status().registers;
const collectedCountOf = ({ replica }: TestNode): number => replica.status().collection.collected;

function nodeAt(nodes: readonly TestNode[], index: number): TestNode {
  const node = nodes[index % nodes.length];
  if (node === undefined) throw new Error("there is no node to pick");
  return node;
}

/** Waits until every store holds this many data registers and no tombstone awaits collection. */
async function waitForRegisterCount(nodes: readonly TestNode[], registers: number): Promise<void> {
  await cluster.until(`every store holds ${registers} registers and waits for none`, () =>
    nodes.every((node) => registerCountOf(node) === registers + 1 && node.replica.status().collection.waiting === 0),
  );
}

async function startThreeNodes(): Promise<readonly [TestNode, TestNode, TestNode]> {
  cluster = await startVirtualCluster(["a", "b", "c"], seed, { limits });
  return cluster.nodes as [TestNode, TestNode, TestNode];
}

describe("garbage collection of deleted and absent keys (R14)", () => {
  it("removes all registers left by deletes, no-op changes and reads of absent keys", async () => {
    const [a, b, c] = await startThreeNodes();
    await cluster.put(a, "kept", "value");
    const keys = Array.from({ length: 150 }, (_, index) => `key-${index}`);
    await Promise.all(keys.map((key, index) => cluster.put(nodeAt([a, b, c], index), key, "v")));
    await Promise.all(keys.map((key, index) => cluster.remove(nodeAt([b, c, a], index), key)));
    const keep: Change<undefined> = () => ({ kind: "keep", output: undefined });
    await Promise.all(keys.map((key) => cluster.change(b, `missing-${key}`, keep)));
    await Promise.all(keys.map((key) => cluster.get(c, `unread-${key}`)));
    await waitForRegisterCount(cluster.nodes, 1);
    for (const node of cluster.nodes) expect(collectedCountOf(node)).toBeGreaterThanOrEqual(keys.length);
    expect(await cluster.get(c, "kept")).toBe("value");
    expect(await Promise.all(keys.map((key) => cluster.get(a, key)))).toEqual(keys.map(() => undefined));
    await waitForRegisterCount(cluster.nodes, 1);
  });

  it("gives a key that is recreated after collection a higher revision and version 1", async () => {
    const [a, b, c] = await startThreeNodes();
    const revisions: string[] = [];
    for (const node of [a, b, c, a]) {
      const { revision, version } = await cluster.change(node, "key", append("x"));
      expect(version).toBe(1);
      revisions.push(revision ?? "");
      await cluster.remove(b, "key");
      await waitForRegisterCount(cluster.nodes, 0);
    }
    expect(revisions.toSorted(compareRevisions)).toEqual(revisions);
    expect(new Set(revisions).size).toBe(revisions.length);
  });

  it("keeps tombstones and reports the blocking member while it is down, and collects them when it returns", async () => {
    const [a, b, c] = await startThreeNodes();
    await cluster.put(a, "key", "v");
    c.crash();
    await cluster.remove(b, "key");
    await cluster.until("a node reports the blocking member", () =>
      [a, b].some(({ replica }) => replica.status().collection.blockedBy.includes(c.node)),
    );
    expect([a, b].map(registerCountOf)).toEqual([2, 2]);
    expect(await cluster.get(a, "key")).toBeUndefined();
    await c.restart();
    await waitForRegisterCount(cluster.nodes, 0);
    expect(a.replica.status().collection.blockedBy).toEqual([]);
    expect(await cluster.get(c, "key")).toBeUndefined();
  });
});

describe("interrupted garbage collection (R14)", () => {
  it("is completed after all nodes restart", async () => {
    const [a, b, c] = await startThreeNodes();
    await cluster.put(a, "key", "v");
    let accepted = 0;
    cluster.network.filter((frame) => {
      const isSettling = frame.messages.some(({ body }) => body.kind === "accept" && body.next === undefined);
      if (isSettling) accepted++;
      return hasBodyKind(frame, "collect") ? "drop" : "deliver";
    });
    await cluster.remove(b, "key");
    await cluster.until("all members were asked to accept the tombstone", () => accepted > 0);
    await cluster.change(c, "missing", () => ({ kind: "keep", output: undefined }));
    for (const node of [a, b, c]) node.crash();
    for (const node of [a, b, c]) await node.restart();
    cluster.network.filter(undefined);
    await waitForRegisterCount(cluster.nodes, 0);
    expect(await cluster.get(c, "key")).toBeUndefined();
  });

  it("does not affect reads and writes while one store still has the tombstone", async () => {
    const [a, b, c] = await startThreeNodes();
    await cluster.put(a, "key", "v");
    await cluster.put(a, "again", "old");
    cluster.network.filter((frame, _, to) => (hasBodyKind(frame, "collect") && to === c.address ? "drop" : "deliver"));
    await cluster.remove(b, "key");
    await cluster.remove(b, "again");
    await cluster.until("the others have collected both", () => [a, b].every((node) => registerCountOf(node) <= 1));
    for (const node of [c, a, b]) expect(await cluster.get(node, "key")).toBeUndefined();
    const { version, output } = await cluster.change(c, "again", append("new"));
    expect({ version, output }).toEqual({ version: 1, output: "new" });
    cluster.network.filter(undefined);
    await waitForRegisterCount(cluster.nodes, 1);
    for (const node of [c, a, b]) expect(await cluster.get(node, "again")).toBe("new");
  });

  it("does not resurrect deleted keys after a membership change", async () => {
    const [a, b, c] = await startThreeNodes();
    for (const key of ["x", "y", "z"]) await cluster.put(a, key, "old");
    cluster.network.filter((frame, _, to) => (hasBodyKind(frame, "collect") && to !== a.address ? "drop" : "deliver"));
    for (const key of ["x", "y", "z"]) await cluster.remove(b, key);
    await cluster.until("a has collected something", () => collectedCountOf(a) > 0 || registerCountOf(a) < 4);
    const d = await cluster.add("d");
    const e = await cluster.add("e");
    await reconfigure(c, [a, d, e]);
    cluster.network.filter(undefined);
    for (const key of ["x", "y", "z"])
      for (const node of [a, d, e]) expect(await cluster.get(node, key)).toBeUndefined();
    await cluster.put(d, "x", "new");
    await waitForRegisterCount([a, d, e], 1);
    expect(await cluster.get(e, "x")).toBe("new");
  });
});

describe("replayed prepare, accept and collect messages (R14)", () => {
  it("have no effect, either before or after the key is recreated", async () => {
    const sent: (readonly [PeerConnection, Frame])[] = [];
    let isRecording = true;
    const withRecording = (link: PeerConnection): PeerConnection => ({
      protocol: 9,
      localProtocol: 9,
      send: (frame) => {
        if (isRecording && hasBodyKind(frame, "prepare", "accept", "collect"))
          sent.push([link, structuredClone(frame)]);
        link.send(frame);
      },
    });
    cluster = await startVirtualCluster(["a", "b", "c"], seed, {
      limits,
      transport: (transport) => ({
        connect: (address) => withRecording(transport.connect(address)),
        listen: (receive) => transport.listen(receive),
        close: () => transport.close(),
      }),
    });
    const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
    sent.length = 0;
    for (let generation = 0; generation < 3; generation++) {
      await cluster.put(a, "key", `life ${generation}`);
      await cluster.remove(c, "key");
      await waitForRegisterCount(cluster.nodes, 0);
    }
    isRecording = false;
    expect(sent.filter(([, frame]) => hasBodyKind(frame, "collect")).length).toBeGreaterThan(0);
    const replayFrames = async () => {
      for (const [link, frame] of sent) link.send(frame);
      // Frames arrive in order, so once this write is acknowledged, all replayed frames have been processed.
      await cluster.put(b, "after", "");
    };
    await replayFrames();
    for (const node of [a, b, c]) expect(await cluster.get(node, "key")).toBeUndefined();
    await cluster.put(b, "key", "last life");
    await replayFrames();
    for (const node of [a, b, c]) expect(await cluster.get(node, "key")).toBe("last life");
    await waitForRegisterCount(cluster.nodes, 2);
  });
});

describe("an in-doubt operation whose key is deleted, collected and recreated (R17)", () => {
  it("is not applied twice, although the new register has no record of it", async () => {
    const [a, b, c] = await startThreeNodes();
    const isNodeA = (address: string) => address === a.address;
    // Node a's change is applied, but a receives no acknowledgement, and its later requests are all dropped.
    let isSilenced = false;
    cluster.network.filter((frame, from, to) => {
      if (isNodeA(to) && (isSilenced ? hasMessageKind(frame, "answer") : hasBodyKind(frame, "accepted"))) return "drop";
      return isSilenced && isNodeA(from) && hasMessageKind(frame, "question") ? "drop" : "deliver";
    });
    const inDoubt = cluster.change(a, "key", append("once;"), 25_000).catch((error: unknown) => error);
    await cluster.until("the change is applied", async () => (await cluster.get(b, "key")) === "once;");
    isSilenced = true;
    await cluster.remove(b, "key");
    await cluster.until("b and c have collected it", () => [b, c].every((node) => registerCountOf(node) === 1));
    cluster.network.filter((_, from, to) => (isNodeA(from) || isNodeA(to) ? "drop" : "deliver"));
    expect(await cluster.change(c, "key", append("new;"))).toMatchObject({ output: "new;", version: 1 });
    cluster.network.filter(undefined);
    expect(await inDoubt).toMatchObject({ outcome: "unknown" });
    for (const node of [a, b, c]) expect(await cluster.get(node, "key")).toBe("new;");
  });
});
