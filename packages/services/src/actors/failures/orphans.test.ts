import { describe, expect, it } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { deleteState } from "../instances/delete-state.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { createTestClient, dueAlarm, job } from "./failures.test-support.ts";

const names = ["n1", "n2", "n3"] as const;
const optionsOf = () => ({ machines: inlineMachines([job]) });

/** The instances `a` and `a/effect-0` each have a failed alarm, effect and message. */
async function start(level?: number) {
  const cluster = await VirtualCluster.of(names, { optionsOf, ...(level && { level }) });
  const calls = createTestClient(cluster.node("n1"));
  const work = {
    alarms: { wake: dueAlarm("crash") },
    effects: { mail: { type: "mail", input: "secret", startTimeoutMs: 1 } },
    send: [{ machine: "job", id: "b", transition: "gated", input: 1 }],
  };
  for (const id of ["a", "a/effect-0"]) await calls.run("do", work, id);
  await cluster.sleep(10_000);
  const kinds = async (id = "a") => (await calls.list({ machine: "job", id })).map((each) => each.work.kind);
  expect(await kinds()).toEqual(["alarm", "effect", "message"]);
  return { cluster, ...calls, kinds };
}

describe("R35: the failed alarms and effects of an instance", () => {
  it.each([7, undefined])("are gone when its deletion returns, at level %s", async (level) => {
    const { cluster, kinds, soon } = await start(level);
    await deleteState(cluster.node("n1"), "job", "a", undefined, soon());
    expect([await kinds(), await kinds("a/effect-0")]).toEqual([["message"], ["alarm", "effect", "message"]]);
  });

  it.each([{}, { keepResultMs: 60_000 }])("are deleted after a transition has deleted it with %j", async (options) => {
    const { cluster, run, kinds } = await start();
    await run("do", { delete: true, ...options });
    await cluster.sleep(2_000);
    expect(await kinds()).toEqual(["message"]);
  });

  it("are deleted if its ID is used again at once", async () => {
    const { cluster, run, kinds } = await start();
    await run("do", { delete: true });
    await run("note", "again");
    await cluster.sleep(2_000);
    expect(await kinds()).toEqual(["message"]);
  });

  it("are found later if no node was notified of the deletion, and stay while the instance changes", async () => {
    const { cluster, run, kinds } = await start(7);
    await run("do", { delete: true });
    await run("do", { state: [1], alarms: { later: dueAlarm("note", 1, 4e12) } }, "a/effect-0");
    await cluster.sleep(11 * 60_000);
    expect([await kinds(), await kinds("a/effect-0")]).toEqual([["message"], ["alarm", "effect", "message"]]);
  });

  it("stay while the instance changes, also if a node restarts", async () => {
    const { cluster, run, kinds } = await start();
    await run("do", {
      state: [1],
      alarms: { soon: dueAlarm("note", 1) },
      send: [{ machine: "job", id: "a", transition: "note", input: 2 }],
    });
    await cluster.stop("n2");
    await cluster.start("n2");
    await cluster.sleep(20_000);
    expect(await kinds()).toEqual(["alarm", "effect", "message"]);
  });
});
