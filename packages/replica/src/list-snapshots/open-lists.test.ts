import { describe, expect, it } from "vitest";
import type { SnapshotPart } from "../api/listing.ts";
import { type Lists, startLists, textsOf } from "./lists.test-support.ts";

const lost = { reason: "RANGE_CHANGED" };
const page = { entriesMax: 10 };
const release = { entriesMax: 0 };

/** Returns a function that overwrites the keys, after which the open lists take a snapshot of the store. */
async function startCrowded(): Promise<Lists & { overwrite: () => Promise<unknown> }> {
  const lists = await startLists("abc", { limits: { listViewsBytesMax: 64 * 1024 } });
  const keys = await lists.fill(30, "x".repeat(1_000));
  const overwrite = () => Promise.all(keys.map((key) => lists.put(lists.a, key, "x".repeat(1_000))));
  return { ...lists, overwrite };
}

describe("an open list (L10)", () => {
  it.each(["a", "b"])("repeats its last page through %s for a minute", async (name) => {
    const { a, b, part, fill, put, pause } = await startLists();
    await fill(15, "old");
    const first = await part(a, page);
    const last = await part(name === "a" ? a : b, page, first);
    await put(a, "k/0012", "new");
    await pause(50_000);
    expect([last.mark, textsOf(await part(name === "a" ? a : b, page, first))]).toEqual([undefined, textsOf(last)]);
    await pause(70_000);
    expect(a.replica.status().lists).toEqual({ open: 0, snapshots: 0, bytes: 0 });
  });

  it.each(["a", "b"])("is released through %s", async (name) => {
    const { a, b, part, fill, pause } = await startLists();
    await fill(30, "old");
    const first = await part(a, page);
    expect(await part(name === "a" ? a : b, release, first)).toEqual({ entries: [], next: undefined, mark: undefined });
    await pause(5);
    await expect(part(a, page, first)).rejects.toMatchObject(lost);
    expect((await part(name === "a" ? a : b, release, first)).entries).toEqual([]);
  });

  it("outlives the lists that never asked for a second page, however slowly it is read", async () => {
    const { a, part, pause, overwrite } = await startCrowded();
    const second = await part(a, page, await part(a, page));
    const outcomes = new Set<string>();
    for (let count = 0; count < 80; count++) {
      await overwrite();
      outcomes.add(
        await part(a, page).then(
          () => "started",
          ({ reason }: { reason: string }) => reason,
        ),
      );
      await pause(1_000);
    }
    expect([...outcomes]).toEqual(["started", "OVERLOADED"]);
    expect((await part(a, page, second)).entries).toHaveLength(10);
  });

  it("gives way after a minute if all lists have been continued", async () => {
    const { a, part, pause, overwrite } = await startCrowded();
    const seconds: SnapshotPart[] = [];
    for (let count = 0; count < 8; count++) {
      seconds.push(await part(a, page, await part(a, page)));
      await overwrite();
    }
    await pause(50_000);
    await expect(part(a, page)).rejects.toMatchObject({ reason: "OVERLOADED" });
    await pause(10_000);
    await part(a, page);
    await expect(part(a, page, seconds[0])).rejects.toMatchObject(lost);
    expect((await part(a, page, seconds[1])).entries).toHaveLength(10);
  });
});
