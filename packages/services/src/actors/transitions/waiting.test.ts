import { describe, expect, it, vi } from "vitest";
import { completeEffect } from "../effects/results.ts";
import { createTestClient, dueAlarm, job } from "../failures/failures.test-support.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { withCaller } from "../../store/auth/context.ts";
import { system } from "../../store/auth/caller.ts";
import { inlineMachines } from "./inline.ts";

const names = ["n1", "n2", "n3"] as const;
const optionsOf = () => ({ machines: inlineMachines([job]) });

/**
 * The instance "a" has the maximum number of effects, and no worker. `more` is a result that needs space for two more.
 */
const effects = Object.fromEntries(Array.from({ length: 100 }, (_, n) => [`e${n}`, { type: "t", onDone: "do" }]));
const more = { effects: { x: { type: "t" }, y: { type: "t" } } };
const send = [{ machine: "job", id: "a", transition: "do", input: more }];
const alarms = { wake: dueAlarm("do", more) };

type Calls = ReturnType<typeof createTestClient>;

describe("pending work of a full instance", () => {
  it.each<[string, (calls: Calls, cluster: VirtualCluster) => Promise<unknown>]>([
    ["a message", ({ run }) => run("do", { send }, "sender")],
    ["an alarm", ({ run }) => run("do", { alarms })],
    ["a message behind an alarm", ({ run }) => run("do", { alarms }).then(() => run("do", { send }, "sender"))],
    [
      "the result of an effect",
      async ({ pending, soon }, cluster) => {
        const report = { effectId: (await pending()).effects[0]?.id ?? "", output: JSON.stringify(more) };
        await completeEffect(withCaller(cluster.node("n1"), system), "machine/job/a", report, soon());
      },
    ],
  ])("%s causes no writes while it waits, and runs when there is space", async (_, start) => {
    const cluster = await VirtualCluster.of(names, { optionsOf });
    const calls = createTestClient(cluster.node("n1"));
    await calls.run("do", { effects });
    await start(calls, cluster);
    // Each voter makes one attempt.
    await cluster.sleep(5_000);
    const writes = names.map((name) => vi.spyOn(cluster.node(name).messages, "stored"));
    await cluster.sleep(15_000);
    expect(writes.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
    const node = withCaller(cluster.node("n1"), system);
    for (const { id } of (await calls.pending()).effects.slice(1, 3))
      await completeEffect(node, "machine/job/a", { effectId: id, output: "{}" }, calls.soon());
    await cluster.waitUntil(async () => (await calls.pending()).effects.some(({ name }) => name === "x"));
    expect(writes[0]).toHaveBeenCalled();
  });
});
