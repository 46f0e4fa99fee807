import { describe, expect, it, vi } from "vitest";
import { localIndex } from "../../store/base/context.ts";
import { ActorCluster, type Script, sandboxedActor } from "./cluster.test-support.ts";

const names = ["a", "b", "c"] as const;
const idsOf = (count: number, prefix: string): string[] => Array.from({ length: count }, (_, id) => prefix + id);
const options = { windowEntriesMax: 4 };

/** Sends messages that are then only in the nodes' stores. */
async function sendAndRestart(actors: ActorCluster, nodes: readonly string[], send: () => Promise<unknown>) {
  for (const name of nodes) actors.cluster.node(name).messages.stop();
  await send();
  await actors.cluster.sleep(20);
  for (const name of nodes) await actors.cluster.stop(name);
  for (const name of nodes) await actors.cluster.start(name);
}

/** Starts a node on which the instances `blocked*` cannot run until `unblock` is called. */
async function startWithBlockedReceivers() {
  let isBlocked = true;
  const untried = {
    kind: "rejected",
    message: "",
    isMistake: true,
    isFinal: true,
    isLate: false,
    isUntried: true,
  } as const;
  const machines = sandboxedActor(async (id, inputs) =>
    isBlocked && id.startsWith("blocked") ? inputs.map(() => untried) : undefined,
  );
  return { actors: await ActorCluster.start(["a"], () => ({ machines }), options), unblock: () => (isBlocked = false) };
}

describe("R48: a backlog of messages that exceeds the window", () => {
  it("is counted after a restart, and delivered once and in order", async () => {
    const [actors, senders] = [await ActorCluster.start(names, undefined, options), idsOf(20, "s")];
    const scriptOf = (id: string): Script => ({
      send: [
        [`r${id}`, { note: "1" }],
        ["hot", { note: id }],
        [`r${id}`, { note: "2" }],
      ],
    });
    await sendAndRestart(actors, names, () => Promise.all(senders.map((id) => actors.run(id, scriptOf(id)))));
    expect(names.map((name) => actors.cluster.node(name).workCounters.countMessages())).toEqual([60, 60, 60]);
    await actors.waitUntilDelivered(...names);
    expect((await actors.readNotes("hot")).toSorted()).toEqual(senders.toSorted());
    for (const id of senders) expect(await actors.readNotes(`r${id}`)).toEqual(["1", "2"]);
  });

  it("stays in the index while it is blocked, delays no new message, and is delivered later", async () => {
    const [{ actors, unblock }, receivers] = [await startWithBlockedReceivers(), idsOf(40, "blocked")];
    const node = actors.cluster.node("a");
    await actors.run("s", { send: receivers.map((id) => [id, { note: "1" }]) });
    await actors.cluster.sleep(1_000);
    const transact = vi.spyOn(node.replica(), "transact");
    await actors.cluster.sleep(3_000);
    expect(transact.mock.calls.flatMap(([registers]) => registers).length).toBeLessThan(80);
    expect(node.messages.size).toBeLessThan(10);
    expect(node.workCounters.countMessages()).toBe(40);
    await actors.run("s", { send: [["r", { note: "new" }]] });
    await actors.cluster.sleep(50);
    expect(await actors.readNotes("r")).toEqual(["new"]);
    unblock();
    await actors.waitUntilDelivered("a");
    for (const id of receivers) expect(await actors.readNotes(id)).toEqual(["1"]);
  });

  it("is reported when a read fails unexpectedly, and is still delivered", async () => {
    const { actors, unblock } = await startWithBlockedReceivers();
    const node = actors.cluster.node("a");
    vi.spyOn(localIndex(node), "page").mockRejectedValueOnce(new TypeError("a bug"));
    await actors.run("s", { send: idsOf(20, "blocked").map((id) => [id, { note: "1" }]) });
    await actors.cluster.sleep(1_000);
    expect(node.taskErrors.failing).toEqual(["load the backlog of messages"]);
    unblock();
    await actors.waitUntilDelivered("a");
  });

  it("is delivered although its senders are not written again", async () => {
    const { actors, unblock } = await startWithBlockedReceivers();
    // The pass at startup would find the messages too.
    await actors.cluster.sleep(1_000);
    await Promise.all(idsOf(10, "s").map((id) => actors.run(id, { send: [["blocked", { note: id }]] })));
    await actors.cluster.sleep(500);
    unblock();
    expect(await actors.waitForNotes("blocked", 10)).toHaveLength(10);
  });

  it("for one receiver does not delay a stored message for another", async () => {
    const { actors } = await startWithBlockedReceivers();
    await sendAndRestart(actors, ["a"], async () => {
      await Promise.all(idsOf(60, "s").map((id) => actors.run(id, { send: [["blocked", {}]] })));
      await actors.run("t", { send: [["r", { note: "1" }]] });
    });
    await actors.cluster.sleep(2_500);
    expect(await actors.readNotes("r")).toEqual(["1"]);
  });

  it("does not hide a cycle of full instances", async () => {
    const actors = await ActorCluster.start(["a"], undefined, { windowEntriesMax: 1 });
    const ring = idsOf(8, "x");
    // Three messages of this size fill an outbox.
    const last = { note: "1", padding: "x".repeat(80_000) };
    const fill = (id: string, index: number) => {
      const [next = "", afterNext = ""] = [1, 2].map((step) => ring[(index + step) % ring.length]);
      return actors.run(id, { send: [[next, { send: [[afterNext, last]] }, 3]] });
    };
    await sendAndRestart(actors, ["a"], () => Promise.all(ring.map(fill)));
    await actors.waitUntilDelivered("a");
    for (const id of ring) expect(await actors.readNotes(id)).toHaveLength(3);
  });
});
