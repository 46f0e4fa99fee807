import { describe, expect, it, vi } from "vitest";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { execute } from "../instances/execute.ts";
import { ActorCluster, type Script, sandboxedActor } from "./cluster.test-support.ts";

const noteMessages = (...all: string[]) => all.map((note): [string, Script] => ["r", { note }]);

describe("R33: a message", () => {
  it("is applied once and in order, and leaves no trace in its sender", async () => {
    const actors = await ActorCluster.start(["a", "b", "c"]);
    await actors.run("s", { send: noteMessages("1", "2") });
    await actors.run("s", { send: noteMessages("3") }, "b");
    await actors.waitUntilDelivered("a", "b", "c");
    await actors.cluster.sleep(2_000);
    expect(await actors.readNotes("r")).toEqual(["1", "2", "3"]);
    expect((await actors.cluster.node("a").replica().read("machine/actor/s", Infinity))?.tag).toBeUndefined();
  });

  it("is delivered without waiting for a timer, including when an instance sends to itself", async () => {
    const actors = await ActorCluster.start(["a"]);
    const startedAt = actors.cluster.now();
    await actors.run("x", { note: "hop", forward: [10, "ID."] });
    await actors.run("self", { note: "hop", forward: [10, "ID"] });
    await actors.waitForNotes("x..........", 1);
    expect(await actors.waitForNotes("self", 11)).toHaveLength(11);
    expect(actors.cluster.now() - startedAt).toBeLessThan(200);
  });

  it("outlives its deleted sender, whose register is then removed", async () => {
    const actors = await ActorCluster.start(["a"]);
    await actors.run("s", { note: "alive" });
    await actors.run("t", { send: [["s", { delete: true, send: noteMessages("bye") }]] });
    expect(await actors.waitForNotes("r", 1)).toEqual(["bye"]);
    expect(await actors.cluster.node("a").replica().read("machine/actor/s", Infinity)).toBeUndefined();
  });

  it("becomes a failure if it is rejected, and the later ones are applied", async () => {
    const actors = await ActorCluster.start(["a"]);
    const rejectedMessage = (code: string): [string, Script] => ["r", { reject: code }];
    await actors.run("s", {
      send: [
        ...noteMessages("1"),
        rejectedMessage("A"),
        rejectedMessage("B"),
        ...noteMessages("2"),
        rejectedMessage("C"),
        ...noteMessages("3"),
      ],
    });
    await actors.waitUntilDelivered("a");
    expect(await actors.readNotes("r")).toEqual(["1", "2", "3"]);
    expect((await actors.failures()).map(({ cause }) => cause.code ?? "").toSorted()).toEqual(["A", "B", "C"]);
    expect(actors.cluster.node("a").workCounters.messagesDelivered).toBe(3);
  });

  it("is applied after the due alarms of its receiver", async () => {
    const actors = await ActorCluster.start(["a"]);
    actors.cluster.node("a").alarms.stop();
    const setsAlarm: [string, Script] = ["r", { note: "1", alarm: [0, { note: "alarm" }] }];
    await actors.run("r", { alarm: [100, { note: "earlier alarm" }] });
    await actors.cluster.sleep(200);
    await actors.run("s", { send: [setsAlarm] });
    await actors.waitUntilDelivered("a");
    await actors.run("s", { send: noteMessages("2") });
    expect(await actors.waitForNotes("r", 4)).toEqual(["earlier alarm", "1", "alarm", "2"]);
  });

  it("is delivered by another member if the node that wrote it does not", async () => {
    const actors = await ActorCluster.start(["a", "b", "c"]);
    actors.cluster.node("c").messages.stop();
    await actors.run("s", { send: noteMessages("1") }, "c");
    await actors.cluster.stop("c");
    await actors.waitUntilDelivered("a", "b");
    expect(await actors.readNotes("r")).toEqual(["1"]);
  });

  it("becomes a failure if its user may not execute the receiver", async () => {
    const actors = await ActorCluster.start(["a"]);
    const node = actors.cluster.node("a");
    vi.spyOn(node.access, "mayExecute").mockImplementation(async (by, on) => by === "ann" && !on.endsWith("secret"));
    const input: Script = { send: [["secret", { note: "1" }, 2], ...noteMessages("2")] };
    const ann = withCaller(node, Object.create(system, { actor: { value: "ann" } }) as typeof system);
    await execute(ann, { machine: "actor", id: "s", transition: "run", input }, node.clock.now() + 5_000);
    await actors.waitUntilDelivered("a");
    expect([await actors.readNotes("secret"), await actors.readNotes("r")]).toEqual([[], ["2"]]);
    const denied = { cause: { reason: "PERMISSION_DENIED" } };
    expect(await actors.failures()).toMatchObject([denied, denied]);
  });

  it("is delivered after a restart", async () => {
    const actors = await ActorCluster.start(["a"]);
    actors.cluster.node("a").messages.stop();
    await actors.run("s", { send: noteMessages("1", "2") });
    await actors.cluster.stop("a");
    await actors.cluster.start("a");
    expect(await actors.waitForNotes("r", 2)).toEqual(["1", "2"]);
  });

  it("is batched with other senders' messages into shared transactions and evaluations", async () => {
    const batches: number[] = [];
    const machines = sandboxedActor((id, inputs) => void (id === "r" && batches.push(inputs.length)));
    const actors = await ActorCluster.start(["a"], () => ({ machines }));
    const transact = vi.spyOn(actors.cluster.node("a").replica(), "transact");
    const placeOrder = (id: string) => actors.run(id, { send: [["r", { note: id, send: [[id, { note: "reply" }]] }]] });
    await Promise.all(Array.from({ length: 200 }, (_, index) => placeOrder(`s${index}`)));
    await actors.waitUntilDelivered("a");
    expect(new Set(await actors.readNotes("r")).size).toBe(200);
    expect(await actors.readNotes("s199")).toEqual(["reply"]);
    expect(transact.mock.calls.length).toBeLessThan(15);
    expect(batches.length).toBeLessThan(10);
  });
});
