import type { Register } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Change, PendingDecision } from "../api/change.ts";
import type { Message } from "../api/frame.ts";
import type { AcceptorStore } from "../api/ports.ts";
import type { Transform } from "../api/transaction.ts";
import { defaultReplicaLimits } from "../default-limits.ts";
import { decodeEnvelope } from "../encoding/envelope.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type TestNode, formCluster, reconfigure } from "../test-support/cluster.test-support.ts";
import { increment, incrementCommand, incrementCommands } from "../test-support/increment.test-support.ts";
import { withOneWayLatency, wrapConnections } from "../test-support/latency.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

type Kind = Message["body"]["kind"];

const roundTripMs = 80;

interface Setting {
  readonly voters?: number;
  readonly roundTripMsOf?: (from: string, to: string) => number;
}

const incrementAll: Transform<string> = (contents) => {
  const counts = [...contents].map(([key, current]) => [key, increment(current).output] as const);
  return { writes: new Map(counts.map(([key, count]) => [key, encodeText(count)])), output: counts.join(" ") };
};

async function start({ voters = 3, roundTripMsOf = () => roundTripMs }: Setting = {}) {
  const faults = {
    /** The extra delay of a message. An infinite one drops it. */
    delayMsOf: (_kind: Kind, _from: string, _to: string): number => 0,
    syncMs: 0,
    isN1Full: false,
  };
  const slowed = (store: AcceptorStore): AcceptorStore => {
    const write = store.write.bind(store);
    // n1 is opened first.
    const isFirst = cluster.nodes.length === 0;
    return Object.assign(store, {
      room: () => (isFirst && faults.isN1Full ? "low" : "ample"),
      write: async (batch: Parameters<typeof write>[0]) => {
        if (isFirst && faults.syncMs > 0) await cluster.pause(faults.syncMs);
        return write(batch);
      },
    });
  };
  // Without repair, a store keeps a stale value until a round replaces it.
  const limits = { ...defaultReplicaLimits, repair: { entriesMax: 1, everyMs: 1e9, hurryMs: 1e9 } };
  const cluster = await startVirtualCluster([], 1, { limits, store: slowed, commands: incrementCommands });
  onTestFinished(() => cluster.close());
  const sent: Kind[] = [];
  for (let index = 1; index <= voters; index++) {
    const name = `n${index}`;
    const plain = cluster.network.transport(`memory://${name}`);
    const distant = withOneWayLatency(plain, cluster.clock, name, (from, to) => roundTripMsOf(from, to) / 2);
    const transport = wrapConnections(distant, (connection, peer) => (frame) => {
      for (const message of frame.messages) {
        sent.push(message.body.kind);
        const delayMs = faults.delayMsOf(message.body.kind, name, peer);
        const send = () => connection.send({ ...frame, messages: [message] });
        if (delayMs === 0) send();
        else if (delayMs < Infinity) cluster.clock.after(delayMs, send);
      }
    });
    await cluster.start(name, { transport });
  }
  await formCluster(cluster);
  await cluster.pause(3_000);
  sent.length = 0;
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  const add = async (node: TestNode, key = "k") => (await cluster.change(node, key, increment)).output;
  const transact = (node: TestNode, keys = ["x", "y"]) =>
    node.replica.transact(keys, incrementAll, cluster.now() + 10_000);
  const roundTripsOf = async (operation: () => Promise<unknown>) => {
    const startedAtMs = cluster.now();
    await operation();
    return Math.round((cluster.now() - startedAtMs) / roundTripMs);
  };
  const drop = (isDropped: (kind: Kind, from: string, to: string) => boolean) => {
    faults.delayMsOf = (...message) => (isDropped(...message) ? Infinity : 0);
  };
  /** Runs an operation whose accepts do not reach a node. */
  const without = async (node: TestNode, operation: () => Promise<unknown>) => {
    drop((kind, _, to) => to === node.node && ["accept", "acceptAll", "acceptIf"].includes(kind));
    await operation();
    drop(() => false);
  };
  /** Resolves when a node's store holds this value. */
  const stores = (node: TestNode, key: string, text: string) =>
    cluster.until(`${node.node} stores ${text}`, () => localValueOf(node, key) === text, 10 * roundTripMs);
  return { cluster, n1, n2, n3, sent, faults, add, transact, roundTripsOf, drop, without, stores };
}

function localValueOf({ disk }: TestNode, key: string): string | undefined {
  const { registers } = disk as unknown as { readonly registers: ReadonlyMap<string, Register> };
  const value = registers.get(key)?.value;
  const payload = value && decodeEnvelope(value).payload;
  return payload && decodeText(payload);
}

describe("a conditional accept", () => {
  it.each([2, 3])("writes a new key on %i voters in one round trip, and caches the next promise", async (voters) => {
    const { n1, sent, add, roundTripsOf } = await start({ voters });
    expect([await roundTripsOf(() => add(n1)), await roundTripsOf(() => add(n1))]).toEqual([1, 1]);
    const kinds = sent.filter((kind) => kind.startsWith("prepare") || kind === "accept" || kind === "acceptIf");
    expect(kinds).toEqual(["acceptIf", "accept"].flatMap((kind) => Array<string>(voters - 1).fill(kind)));
  });

  it("takes over the key of another node in one round trip, instead of forwarding", async () => {
    const { cluster, n1, n2, sent, add, roundTripsOf, stores } = await start({
      roundTripMsOf: (from, to) => (from === "n1" || to === "n1" ? roundTripMs : 20),
    });
    await add(n2);
    await stores(n1, "k", "1");
    const forwardable = () => n1.replica.change("k", increment, cluster.now() + 5_000, incrementCommand);
    expect(await roundTripsOf(forwardable)).toBe(1);
    expect(sent).not.toContain("forward");
    expect(await cluster.get(n2, "k")).toBe("2");
  });

  it("commits a transaction on a new, an own and a foreign key in one round trip", async () => {
    const { n1, n2, add, transact, roundTripsOf, stores } = await start();
    await Promise.all([add(n1, "own"), add(n2, "foreign")]);
    await stores(n1, "foreign", "1");
    const keys = ["foreign", "new", "own"];
    expect(await roundTripsOf(() => transact(n1, keys))).toBe(1);
    expect(await transact(n2, keys)).toBe("foreign,3 new,2 own,3");
  });

  it("does not overwrite a value that the local store has missed", async () => {
    const { cluster, n1, n2, add, without } = await start();
    await without(n1, () => add(n2));
    expect(await add(n1)).toBe("2");
    expect(await cluster.get(n2, "k")).toBe("2");
  });

  it("does not overwrite a missed value of any key of a transaction", async () => {
    const { n1, n2, add, transact, without } = await start();
    await without(n1, () => add(n2, "y"));
    expect(await transact(n1)).toBe("x,1 y,2");
  });

  it("reaches the local store only after another store has accepted it", async () => {
    const { cluster, n1, sent, add, drop } = await start();
    drop((kind) => kind === "acceptIf");
    const added = add(n1);
    await cluster.until("the accept has timed out", () => sent.includes("prepare"));
    expect(localValueOf(n1, "k")).toBeUndefined();
    expect(await added).toBe("1");
  });

  it("does not report a key as absent because the local store has missed it", async () => {
    const { cluster, n1, n2, add, without } = await start();
    await without(n1, () => add(n2));
    const { output } = await cluster.change(n1, "k", (current) => ({ kind: "keep", output: current?.version }));
    expect(output).toBe(1);
  });

  it("does not reuse the local promise of a restarted round as that of a quorum", async () => {
    // n2 is near n3, so it sends a prepare.
    const { cluster, n1, n2, add, without, stores } = await start({
      roundTripMsOf: (from, to) => (from === "n1" || to === "n1" ? roundTripMs : 2),
    });
    await add(n1);
    await without(n1, () => add(n2));
    // The ballots of n1 overtake the promise of n2.
    for (const key of ["a", "b", "c"]) await add(n1, key);
    await stores(n1, "k", "1");
    let isReady = false;
    const slow: Change<string> = (current) =>
      isReady ? increment(current) : new PendingDecision(cluster.pause(roundTripMs).then(() => void (isReady = true)));
    expect((await cluster.change(n1, "k", slow)).output).toBe("3");
  });

  it("is not used beside a full voter, until that is removed", async () => {
    const { cluster, n1, n2, n3, faults, add, roundTripsOf } = await start();
    faults.isN1Full = true;
    await add(n2);
    await cluster.until("n2 knows that n1 is full", () => n2.replica.status().full !== undefined);
    expect(await roundTripsOf(() => add(n2, "a"))).toBe(2);
    await reconfigure(n2, [n2, n3]);
    n1.crash();
    expect(await roundTripsOf(() => add(n2, "b"))).toBe(1);
  });

  it("is used although the third voter has been silent since this node started", async () => {
    const { cluster, n1, add, drop, roundTripsOf } = await start();
    drop((_, from) => from === "n3");
    await n1.replica.close();
    await cluster.pause(roundTripMs);
    await n1.restart();
    await add(n1);
    expect(await roundTripsOf(() => add(n1, "new"))).toBe(1);
  });

  it("is still used while a watch receives notifications and renews its subscription", async () => {
    const { cluster, n1, n2, add, roundTripsOf } = await start();
    const watch = n1.replica.watch({ from: "k", end: "l" });
    onTestFinished(() => watch.close());
    // One of the notifications arrives within 10 ms of a renewal.
    await Promise.all(Array.from({ length: 300 }, (_, at) => cluster.pause(10 * at).then(() => add(n2, `k${at}`))));
    expect(await roundTripsOf(() => add(n1, "new"))).toBe(1);
  });

  it("leaves only the first write of an outage unknown", async () => {
    const { cluster, n1, drop } = await start();
    drop((_, from) => from === "n1");
    const outcomeOf = (key: string) => cluster.change(n1, key, increment, 2_000).catch((error: unknown) => error);
    expect([await outcomeOf("a"), await outcomeOf("b")]).toMatchObject([
      { outcome: "unknown" },
      { outcome: "not-applied" },
    ]);
  });

  it("waits at most one round trip, and only once, for a stalled local disk", async () => {
    const { n1, n2, faults, add, roundTripsOf, stores } = await start();
    for (const key of ["a", "b"]) await stores(n1, key, await add(n2, key));
    faults.syncMs = 2_000;
    expect([await roundTripsOf(() => add(n1, "a")), await roundTripsOf(() => add(n1, "b"))]).toEqual([3, 2]);
  });
});

describe("a node runs the prepare phase", () => {
  it.each<[string, Setting]>([
    ["if another voter is near", { roundTripMsOf: (from, to) => (from === "n3" || to === "n3" ? roundTripMs : 10) }],
    ["among four voters", { voters: 4 }],
  ])("%s", async (_, setting) => {
    const { n1, sent, add, transact } = await start(setting);
    expect([await add(n1), await transact(n1), await transact(n1)]).toEqual(["1", "x,1 y,1", "x,2 y,2"]);
    expect(sent).toContain("prepare");
    expect(sent).not.toContain("acceptIf");
  });

  it("if two syncs take longer than a round trip", async () => {
    const { n1, sent, faults, add, stores } = await start();
    faults.syncMs = 50;
    for (let count = 1; count <= 12; count++) await stores(n1, "k", await add(n1));
    sent.length = 0;
    await add(n1, "new");
    expect(sent).toContain("prepare");
    expect(sent).not.toContain("acceptIf");
  });
});

describe("the keys of a distant transaction", () => {
  it("are written again without waiting for its commit", async () => {
    const { n1, add, transact, roundTripsOf } = await start();
    const steps = [() => transact(n1), () => transact(n1), () => add(n1, "x"), () => transact(n1)];
    const roundTrips = [];
    for (const step of steps) roundTrips.push(await roundTripsOf(step));
    expect(roundTrips).toEqual([1, 1, 1, 1]);
    expect(await transact(n1)).toBe("x,5 y,4");
  });

  it("are not overwritten while only the local store has marked it", async () => {
    const { cluster, n1, n2, n3, sent, add, transact, drop } = await start();
    // With cached promises, nothing else keeps the transaction's next promise from being recovered.
    await Promise.all([add(n1, "x"), add(n1, "y")]);
    drop((kind) => kind === "commit");
    await transact(n1);
    const added = add(n1, "y");
    await cluster.until("the stores have refused", () => sent.includes("conflict"), 2 * roundTripMs);
    expect([n1, n2, n3].map((node) => localValueOf(node, "y"))).toEqual(["2", "2", "2"]);
    drop(() => false);
    expect(await added).toBe("3");
  });

  it("reach a farther store that has missed it while their writes continue, without a recovery", async () => {
    const { cluster, n1, n3, sent, transact, without } = await start({
      roundTripMsOf: (from, to) => (from === "n3" || to === "n3" ? 4 * roundTripMs : roundTripMs),
    });
    await without(n3, () => transact(n1));
    for (let count = 2; count <= 30; count++) await transact(n1, ["x", `own${count}`]);
    // Two transactions are in transit.
    expect(Number(localValueOf(n3, "x"))).toBeGreaterThanOrEqual(28);
    await cluster.pause(60_000);
    expect(sent).not.toContain("prepareAll");
  });

  it("get its promise after the commit only if they are unused since", async () => {
    const { cluster, n1, sent, faults, add, transact, roundTripsOf } = await start();
    faults.delayMsOf = (kind) => (kind === "committed" ? 2 * roundTripMs : 0);
    await transact(n1);
    await add(n1, "x");
    await cluster.until("the transaction is finished", () => sent.includes("forget"));
    sent.length = 0;
    expect(await roundTripsOf(() => Promise.all([add(n1, "x"), add(n1, "y")]))).toBe(1);
    expect(sent).not.toContain("acceptIf");
  });
});

it.each(["change", "transaction"])("each %s that races for a new key after a collection is applied", async (kind) => {
  const { cluster, add, transact } = await start();
  for (const [index, deleter] of cluster.nodes.entries()) {
    await add(deleter, `old${index}`);
    await cluster.change(deleter, `old${index}`, () => ({ kind: "delete", output: undefined }));
    await cluster.pause(20_000);
    const write = (node: TestNode) =>
      kind === "change" ? add(node, `x${index}`) : transact(node, [`x${index}`, `y${index}`]);
    expect(new Set(await Promise.all(cluster.nodes.map(write))).size).toBe(3);
  }
});

it("a read that overtakes the proposer's own vote starts no round", async () => {
  const roundTripMsOf = (...ends: string[]) => (ends.includes("n3") ? 5 * roundTripMs : roundTripMs);
  const { cluster, faults, sent, add, n1, n2 } = await start({ roundTripMsOf });
  faults.delayMsOf = (kind) => (kind === "accepted" ? 20 : 0);
  const written = add(n1);
  await cluster.pause(roundTripMs / 2 + 5);
  expect(await n2.replica.read("k", cluster.now() + 10_000)).toMatchObject({ version: 1 });
  await written;
  expect(sent).not.toContain("prepare");
});
