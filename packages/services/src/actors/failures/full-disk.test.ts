import { expect, it } from "vitest";
import { requestDeadline } from "../../store/base/context.ts";
import { ActorCluster, actor } from "../messages/cluster.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { listFailures } from "./list.ts";
import { discardFailure } from "./resolve.ts";

it("discards the failure of an instance with a history while the disk is full", async () => {
  const actors = await ActorCluster.start(["a"], () => ({ machines: inlineMachines([{ ...actor, history: true }]) }));
  const { cluster } = actors;
  await actors.run("x", { note: "sent", send: [["y", { reject: "NO" }]] });
  await cluster.waitUntil(async () => (await actors.failures()).length === 1);
  cluster.host("a").room = "low";
  await cluster.sleep(3_000);
  await expect(actors.run("x", { note: "more" })).rejects.toThrow("full");
  const node = cluster.node("a");
  const query = { machine: "", id: "", kind: "", after: "", limit: 1 };
  const { entries } = await listFailures(node, query, requestDeadline(node));
  expect(await discardFailure(node, entries[0]?.failureId ?? "", requestDeadline(node))).toBe(true);
});
