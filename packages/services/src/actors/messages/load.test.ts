import type { NodeId } from "@quorate/replica";
import { describe, expect, it, vi } from "vitest";
import { ActorCluster, type Script, sandboxedActor } from "./cluster.test-support.ts";

const names = ["a", "b", "c"] as const;
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Runs `prepare` while message delivery is suspended, so that outboxes stay full. */
async function withoutDelivery(actors: ActorCluster, prepare: () => Promise<unknown>): Promise<void> {
  actors.cluster.node("a").messages.stop();
  await prepare();
  await actors.cluster.stop("a");
  await actors.cluster.start("a");
}

describe("R33: delivery to a slow or full receiver", () => {
  it("a slow receiver neither delays other receivers nor stays locked", async () => {
    const { promise: gate, resolve: open } = Promise.withResolvers<void>();
    const machines = sandboxedActor((id) => (id === "slow" ? gate : undefined));
    const actors = await ActorCluster.start(["a"], () => ({ machines }));
    const startedAt = actors.cluster.now();
    await actors.run("s", { send: ["slow", "fast"].map((id) => [id, { note: "1" }]) });
    await actors.waitForNotes("fast", 1);
    await actors.run("s", { send: [["fast", { note: "2" }]] });
    expect(await actors.waitForNotes("fast", 2)).toEqual(["1", "2"]);
    expect(await actors.readNotes("slow")).toEqual([]);
    expect(actors.cluster.now() - startedAt).toBeLessThan(300);
    open();
    expect(await actors.waitForNotes("slow", 1)).toEqual(["1"]);
  });

  it("a slow message is applied although clients keep changing its receiver", async () => {
    const machines = sandboxedActor((_, [first]) => (first?.note === "slow" ? actors.cluster.sleep(90) : undefined));
    const actors: ActorCluster = await ActorCluster.start(["a"], () => ({ machines }));
    await actors.run("s", { send: [["r", { note: "slow" }]] });
    await actors.cluster.waitUntil(async () => {
      await actors.run("r", { note: "client" });
      return (await actors.readNotes("r")).includes("slow");
    });
    expect((await actors.readNotes("r")).length).toBeLessThan(30);
  });

  it.each([0, 6_000])(
    "a message whose transition is killed after %i ms becomes a failure, and the next one is applied",
    async (ms) => {
      const killed = { kind: "rejected", message: "killed", isMistake: true, isFinal: true, isLate: false } as const;
      const machines = sandboxedActor(async (_, inputs) =>
        inputs[0]?.note === "endless"
          ? actors.cluster.sleep(ms).then(() => [{ ...killed, isUntried: false }])
          : undefined,
      );
      const actors: ActorCluster = await ActorCluster.start(["a"], () => ({ machines }));
      await actors.run("s", { send: ["endless", "next"].map((note) => ["r", { note }]) });
      expect(await actors.waitForNotes("r", 1)).toEqual(["next"]);
      expect(await actors.failures()).toMatchObject([{ cause: { reason: "TRANSITION_FAILED" } }]);
    },
  );

  it("a full receiver defers only the messages that need space, and receives them later", async () => {
    const { promise: gate, resolve: open } = Promise.withResolvers<void>();
    const machines = sandboxedActor((id) => (id === "stuck" ? gate : undefined));
    const actors = await ActorCluster.start(["a"], () => ({ machines }));
    await actors.run("full", { send: [["stuck", {}, 1_000]] });
    await actors.run("s", { send: [["full", { note: "sends", send: [["stuck", {}]] }]] });
    await actors.run("t", { send: [["full", { note: "sends nothing" }]] });
    await actors.cluster.sleep(20_000);
    expect(await actors.readNotes("full")).toEqual(["sends nothing"]);
    open();
    expect(await actors.waitForNotes("full", 2)).toEqual(["sends nothing", "sends"]);
    expect(await actors.failures()).toEqual([]);
  });

  it("a message from a sender with a maximum-size state reaches a receiver with a maximum-size state and an alarm", async () => {
    const actors = await ActorCluster.start(names);
    await actors.run("s", { note: "x".repeat(1024 ** 2 - 17 * 1024) });
    await actors.run("large", { note: "x".repeat(1024 ** 2 - 20), alarm: [1e9, {}] });
    await actors.run("s", { send: [["large", { note: "1" }]] });
    await actors.waitUntilDelivered(...names);
    expect([(await actors.readNotes("large")).slice(1), await actors.failures()]).toEqual([["1"], []]);
  });

  it("a message becomes a failure if its sender and receiver together exceed one peer message", async () => {
    const actors = await ActorCluster.start(["a"], () => ({ valueBytesMax: 2 * 1024 ** 2 }));
    await Promise.all(["s", "large"].map((id) => actors.run(id, { note: "x".repeat(1_900_000) })));
    await actors.run("s", { send: ["large", "small"].map((id) => [id, { note: "1" }]) });
    await actors.waitUntilDelivered("a");
    expect(await actors.readNotes("small")).toEqual(["1"]);
    expect(await actors.failures()).toMatchObject([{ cause: { reason: "VALUE_TOO_LARGE" } }]);
  });
});

describe("R33: full instances that wait for each other", () => {
  it.each([[["x"]], [["x", "y"]], [["x", "y", "z"]]])("deliver every message around the cycle %j", async (ring) => {
    const actors = await ActorCluster.start(["a"]);
    const fillOutbox = (id: string, index: number) => {
      const [next = "", afterNext = ""] = [1, 2].map((step) => ring[(index + step) % ring.length]);
      return actors.run(id, { send: [[next, { send: [[afterNext, { note: "" }]] }, 1_000]] });
    };
    await withoutDelivery(actors, () => Promise.all(ring.map(fillOutbox)));
    for (const id of ring) expect(await actors.waitForNotes(id, 1_000)).toHaveLength(1_000);
    expect(await actors.failures()).toEqual([]);
  });

  it("fail messages at a limited rate if their outboxes grow without end", async () => {
    const actors = await ActorCluster.start(["a"]);
    await actors.run("x", { forward: [1_000, "ID", "ID"] });
    await actors.cluster.waitUntil(async () => (await actors.failures()).length > 0);
    await actors.cluster.sleep(2_000);
    const failures = await actors.failures();
    expect(failures[0]?.cause).toMatchObject({ reason: "OVERLOADED", message: expect.stringContaining("deadlock") });
    expect(failures.length).toBeLessThan(20);
    expect(actors.cluster.node("a").workCounters.countMessages()).toBeLessThanOrEqual(2_000);
  });
});

describe("R33: a message loop", () => {
  it.each<[string, Script]>([
    ["to itself", { forward: [1e9, "ID"] }],
    ["between two instances", { send: [["y", { forward: [1e9, "OTHER"] }]] }],
  ])("%s does not starve clients, alarms or other messages", async (_, script) => {
    const machines = sandboxedActor(() => actors.cluster.sleep(10));
    const actors: ActorCluster = await ActorCluster.start(names, () => ({ machines }));
    const { cluster } = actors;
    await actors.run("x", script);
    await cluster.waitUntil(() => cluster.node("a").workCounters.messagesDelivered > 10);
    const startedAt = cluster.now();
    await Promise.all(names.map((name) => actors.run("x", { note: "client" }, name)));
    await actors.run("s", { send: [["x", { note: "message", alarm: [0, { note: "alarm" }] }]] });
    expect(await actors.waitForNotes("x", 5)).toEqual(["client", "client", "client", "message", "alarm"]);
    expect(cluster.now() - startedAt).toBeLessThan(1_500);
  });

  it("does not delay other messages behind its backlog, even if it creates exponentially many instances", async () => {
    const countDelivered = (): number => actors.cluster.node("a").workCounters.messagesDelivered;
    const { promise: arrived, resolve } = Promise.withResolvers<number>();
    const machines = sandboxedActor((id) => {
      if (id === "chain...") resolve(countDelivered());
      return actors.cluster.sleep(10);
    });
    const actors: ActorCluster = await ActorCluster.start(["a"], () => ({ machines }));
    await actors.run("x", { forward: [12, "ID0", "ID1"] });
    while (countDelivered() < 800) await actors.cluster.sleep(1);
    await actors.run("chain", { forward: [3, "ID."] });
    const before = countDelivered();
    // In order of arrival, the three hops would wait for at least 800, 1,600 and 3,200 messages.
    expect((await arrived) - before).toBeLessThan(2_000);
  });
});

describe("R33: message delivery in a cluster", () => {
  it("routes most deliveries through one node if all nodes send to the same receiver", async () => {
    const machines = sandboxedActor(() => actors.cluster.sleep(2));
    const actors: ActorCluster = await ActorCluster.start(names, () => ({ machines }));
    const runCaller = async (number: number): Promise<void> => {
      for (const index of range(40)) {
        const id = `s${number}.${index}`;
        await actors.run(id, { send: [["hot", { note: id, send: [[id, { note: "reply" }]] }]] }, names[number % 3]);
        await actors.cluster.sleep(20);
      }
    };
    await Promise.all(range(15).map(runCaller));
    await actors.waitUntilDelivered(...names);
    expect(new Set(await actors.readNotes("hot")).size).toBe(600);
    const delivered = names.map((name) => actors.cluster.node(name).workCounters.messagesDelivered);
    expect(delivered.reduce((sum, each) => sum + each)).toBe(1_200);
    expect(Math.max(...delivered)).toBeGreaterThan(900);
  });

  it("gives a distant member longer before it takes over its messages", async () => {
    const actors = await ActorCluster.start(names);
    const phaseMs = 600;
    for (const name of names)
      vi.spyOn(actors.cluster.node(name).replica().relay, "phaseMs", "get").mockReturnValue(phaseMs);
    actors.cluster.node("a").messages.stop();
    await actors.run("s", { send: [["r", { note: "1" }]] });
    const sentAt = actors.cluster.now();
    expect(await actors.waitForNotes("r", 1)).toEqual(["1"]);
    // The message is overdue after eight phases, and each member before this one gets three more.
    expect(actors.cluster.now() - sentAt).toBeGreaterThanOrEqual(11 * phaseMs);
  });

  it("does not take messages over from a member that is only slow", async () => {
    const { promise: gate, resolve: open } = Promise.withResolvers<void>();
    const evaluators = new Set<string>();
    const machinesOf = (name: string) =>
      sandboxedActor((id) => (id === "r" && evaluators.add(name) ? gate : undefined));
    const actors = await ActorCluster.start(names, (name) => ({ machines: machinesOf(name) }));
    await actors.run("s", { send: [["r", { note: "1" }]] }, "b");
    await actors.cluster.sleep(4_000);
    open();
    expect(await actors.waitForNotes("r", 1)).toEqual(["1"]);
    expect([...evaluators]).toEqual(["b"]);
  });

  it("delivers through the member that has the receiver's code", async () => {
    const actors = await ActorCluster.start(names, (name) => (name === "c" ? {} : { machines: new Map() }));
    actors.via = "c";
    actors.cluster.node("c").messages.stop();
    await actors.run("s", { send: [["r", { note: "1" }]] });
    await actors.cluster.stop("c");
    await actors.cluster.sleep(5_000);
    await actors.cluster.start("c");
    expect(await actors.waitForNotes("r", 1)).toEqual(["1"]);
  });

  it("delivers after all members have been replaced", async () => {
    const actors = await ActorCluster.start(["a"]);
    actors.cluster.node("a").messages.stop();
    await actors.run("s", { send: [["r", { note: "1" }]] });
    await actors.cluster.start("b");
    await actors.cluster.reconfigure("a", ["b"]);
    actors.via = "b";
    expect(await actors.waitForNotes("r", 1)).toEqual(["1"]);
  });

  it("continues in a cluster with a witness after the voter that wrote the message has failed", async () => {
    const actors = await ActorCluster.start(["a", "b"]);
    const { cluster } = actors;
    await cluster.start("w");
    const target = ["a", "b", "w"].map((name) => ({
      node: name as NodeId,
      address: name,
      ...(name === "w" && { role: "witness" as const }),
    }));
    await cluster.reconfigure("a", ["a", "b", "w"], { target });
    cluster.node("b").messages.stop();
    await actors.run("s", { send: [["r", { note: "1" }]] }, "b");
    await cluster.stop("b");
    await actors.waitUntilDelivered("a", "w");
    expect(await actors.readNotes("r")).toEqual(["1"]);
  });

  it("applies each message once and in order while nodes restart", async () => {
    const machines = sandboxedActor(() => actors.cluster.sleep(5));
    const actors: ActorCluster = await ActorCluster.start(names, () => ({ machines }));
    for (const round of range(9)) {
      const name = names[round % 3] as string;
      const send = range(30).map((index) => [`r${index % 3}`, { note: String(30 * round + index) }] as const);
      await actors.run("s", { send }, name);
      await actors.cluster.sleep(round);
      await actors.cluster.stop(name);
      await actors.cluster.start(name);
    }
    await actors.waitUntilDelivered(...names);
    for (const receiver of range(3)) {
      expect(await actors.waitForNotes(`r${receiver}`, 90)).toEqual(
        range(90).map((index) => String(3 * index + receiver)),
      );
    }
  });

  it("causes no reads or writes for instances without undelivered messages", async () => {
    const actors = await ActorCluster.start(names);
    await Promise.all(range(300).map((index) => actors.run(`s${index}`, { send: [[`r${index}`, { note: "1" }]] })));
    await actors.waitUntilDelivered(...names);
    const spies = names.flatMap((name) =>
      (["read", "change", "transact"] as const).map((method) => vi.spyOn(actors.cluster.node(name).replica(), method)),
    );
    await actors.cluster.sleep(20_000);
    expect(
      spies.flatMap(({ mock }) => mock.calls.map(([key]) => String(key))).filter((key) => key.includes("actor")),
    ).toEqual([]);
  });
});
