// @isolated: replaces globals
import { Socket } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { addAdministrator, createTestNodes } from "./cluster.test-support.ts";

it("an embedded node serves every kind of call without opening a socket", async () => {
  const node = await createTestNodes().start("a");
  const connect = vi.spyOn(Socket.prototype, "connect");
  onTestFinished(() => connect.mockRestore());

  await addAdministrator(node);
  await node.auth.change({ enabled: true });
  await using lease = await node.lease({ ttlMs: 60_000 });
  await node.put("leased", "1", { lease: lease.id });
  await node.put("once", "2", { idempotencyKey: "once" });
  await using lock = await node.lock("lock");
  expect(lock.fence).toBeGreaterThan(0);
  await expect(node.update<number>("count", (old = 0) => old + 1)).resolves.toMatchObject({ value: 1 });
  await expect(
    node.txn({ compare: [{ key: "once", absent: true }], else: [{ delete: { key: "once" } }] }),
  ).resolves.toMatchObject({ results: [{ deleted: 1 }] });
  await expect(node.members()).resolves.toMatchObject({ members: [{ name: "a" }] });
  await expect(node.removeMember("a")).rejects.toMatchObject({ reason: "LAST_MEMBER", outcome: "not-applied" });
  await expect(node.upgrade()).resolves.toMatchObject({ phase: "DONE" });
  await expect(node.status(node.url)).resolves.toMatchObject({ stage: "member" });
  await eventually(async () => expect(await node.health()).toBe("serving"));
  const keys: string[] = [];
  for await (const batch of (await node.backup()).entries) keys.push(...batch.map(({ key }) => key));
  expect(keys).toContain("kv/count");

  expect(connect).not.toHaveBeenCalled();
});
