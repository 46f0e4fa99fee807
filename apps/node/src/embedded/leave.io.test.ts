import { expect, it } from "vitest";
import { createTestNodes } from "./cluster.test-support.ts";

it("voters that leave at once without autopilot remove themselves, and the last one keeps a quorum", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  const others = [await start("b", { join: [a.url] }), await start("c", { join: [a.url] })];
  await Promise.all(others.map((node) => node.close({ leave: true })));
  for (const node of others) expect(await node.closed).toEqual({ reason: "removed" });
  await a.put("k", "v");
  expect((await a.members()).members.map(({ name }) => name)).toEqual(["a"]);
});

it("a voter removes itself if autopilot has no standby", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  const b = await start("b", { join: [a.url] });
  await a.autopilot.set({});
  await a.close({ leave: true });
  await b.put("k", "v");
  expect((await b.members()).members.map(({ name }) => name)).toEqual(["b"]);
});

it("a node that cannot leave closes, rejects, and opens again with its data", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  await a.put("k", "v");
  await expect(a.close({ leave: true })).rejects.toMatchObject({ name: "QuorateError", reason: "LAST_MEMBER" });
  const again = await start("a");
  expect(await again.get("k")).toBeDefined();
  await again.close();
  await expect(again.close({ leave: true })).rejects.toThrow("had already stopped, and remains a member");
});
