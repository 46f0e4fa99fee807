// @isolated: uses the state of the process
import { readdir } from "node:fs/promises";
import type { AcceptorStore } from "@quorate/replica";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { expect, it, vi } from "vitest";
import { createTestNodes } from "./cluster.test-support.ts";
import type { EmbeddedNode } from "./open.ts";

const on = (disk: MemoryDisk) => ({ store: () => createMemoryStore(disk) });
const greetingOf = async (node: EmbeddedNode) => new TextDecoder().decode((await node.get("greeting"))?.value);

it("a node on a custom store restarts, backs up and restores, and shares a cluster with one on LevelDB", async () => {
  const { start, directoryOf } = createTestNodes();
  const disk = createMemoryDisk();
  const first = await start("a", on(disk));
  await first.put("greeting", "hello");
  await first.close();
  const a = await start("a", on(disk));
  expect(await readdir(directoryOf("a"))).not.toContain("CURRENT");

  await a.saveBackup(directoryOf("backup"));
  expect(await greetingOf(await start("r", { ...on(createMemoryDisk()), restore: directoryOf("backup") }))).toBe(
    "hello",
  );

  const b = await start("b", { join: [a.url] });
  await a.close({ leave: true });
  expect(await greetingOf(b)).toBe("hello");
  // Returning as a standby erases the store.
  expect((await (await start("a", on(disk))).status()).role).toBe("standby");
});

it("a node does not start empty if its store was lost or exchanged", async () => {
  const { start } = createTestNodes();
  const disk = createMemoryDisk();
  for (const node of await Promise.all([start("custom", on(disk)), start("level")])) await node.close();
  await expect(start("custom", on(createMemoryDisk()))).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
  await expect(start("level", on(createMemoryDisk()))).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
  await expect(start("custom")).rejects.toMatchObject({ reason: "FOREIGN" });
  await expect(Promise.all([start("custom", on(disk)), start("level")])).resolves.toHaveLength(2);
});

it("an error of a custom store stops the node, and leaves it able to open again", async () => {
  const { start } = createTestNodes();
  const disk = createMemoryDisk();
  const store = createMemoryStore(disk);
  const node = await start("a", { store: () => store });
  await node.put("greeting", "hello");
  const error = new Error("I/O error");
  vi.spyOn(store, "write").mockRejectedValue(error);
  await expect(node.put("greeting", "lost")).rejects.toMatchObject({ outcome: "unknown" });
  expect(await node.closed).toEqual({ reason: "failed", error });
  expect(await greetingOf(await start("a", on(disk)))).toBe("hello");
});

it("`store` must be a function that returns a store", async () => {
  const { start } = createTestNodes();
  const store = createMemoryStore(createMemoryDisk());
  for (const given of [store, async () => store]) {
    const opening = start("a", { store: given as unknown as () => AcceptorStore });
    await expect(opening).rejects.toThrow("`store` must be a function that returns a new AcceptorStore");
  }
});
