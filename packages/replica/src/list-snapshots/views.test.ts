import { describe, expect, it } from "vitest";
import type { SnapshotPart } from "../api/listing.ts";
import type { AcceptorStore, FreeSpace } from "../api/ports.ts";
import { withPrefix } from "../encoding/keys.ts";
import { type Lists, compared, startLists, textsOf } from "./lists.test-support.ts";

const lost = { reason: "RANGE_CHANGED", outcome: "not-applied" };
const small = { listViewsBytesMax: 64 * 1024 };
const page = { entriesMax: 10 };

/** Overwrites, deletes and inserts keys throughout the range. */
async function churn({ b, put, remove, pause }: Lists, keys: readonly string[], value = "new"): Promise<void> {
  await Promise.all(
    keys.flatMap((key, at) => [at % 3 === 0 ? remove(b, key) : put(b, key, value), put(b, `${key}+`, value)]),
  );
  await pause(10);
}

describe("a view (L8)", () => {
  it.each([
    ["saved values", {}, false, 0],
    ["saved values, in reverse", {}, true, 0],
    ["a snapshot of the store", small, false, 1],
    ["a snapshot of the store, in reverse", small, true, 1],
  ])("keeps showing its instant from %s", async (_, limits, reverse, snapshots) => {
    const lists = await startLists("abc", { limits });
    const { a, part, list, fill, pause } = lists;
    const keys = await fill(250, "old");
    const [query, expected] = [{ ...page, reverse }, await list(a, { reverse, entriesMax: 1_000 })];
    await pause(100);
    const first = await part(a, query);
    await churn(lists, keys);
    // The tombstones are collected meanwhile.
    await pause(8_000);
    expect(a.replica.status().lists).toMatchObject({
      open: 1,
      snapshots,
      bytes: expect.toSatisfy((bytes) => bytes < (snapshots > 0 ? 20_000 : 1e6)),
    });
    expect(await list(a, query, first)).toEqual(expected);
    await part(a, { entriesMax: 0 }, first);
    await pause(100);
    expect(a.replica.status().lists).toEqual({ open: 0, snapshots: 0, bytes: 0 });
  });

  it("reads a page again if it takes its snapshot of the store during the read", async () => {
    let beforeRead: (() => Promise<void>) | undefined;
    const store = (inner: AcceptorStore): AcceptorStore => {
      const list = inner.list.bind(inner);
      inner.list = async (...range) => {
        const task = range[3] === "k0" ? beforeRead : undefined;
        if (task !== undefined) beforeRead = undefined;
        await task?.();
        return await list(...range);
      };
      return inner;
    };
    const lists = await startLists("abc", { limits: small, store });
    const keys = await lists.fill(100, "old");
    const first = await lists.part(lists.a, page);
    beforeRead = () => churn(lists, keys.toReversed());
    expect(await lists.list(lists.a, page, first)).toEqual(keys.map((key) => `${key.slice(2)}=old`));
  });

  it("is read through any voter, also twice, until its node is lost", async () => {
    const lists = await startLists();
    const { a, b, c, part, list, fill } = lists;
    const keys = await fill(30, "old");
    const first = await part(a, page);
    await churn(lists, keys);
    const second = await part(b, page, first);
    expect(textsOf(await part(c, page, first))).toEqual(textsOf(second));
    expect(await list(c, page, second)).toEqual(keys.slice(10).map((key) => `${key.slice(2)}=old`));
    const another = await part(a, page);
    a.crash();
    await expect(part(b, page, another)).rejects.toMatchObject(lost);
    await a.restart();
    await expect(part(a, page, another)).rejects.toMatchObject(lost);
    await expect(part(b, page, another)).rejects.toMatchObject(lost);
  });

  it.each([false, true])(
    "is read in pages of a bounded size after its keys are deleted (reverse: %s)",
    async (reverse) => {
      const lists = await startLists("abc", { limits: { pageBytesMax: 10_000 } });
      const { script, a, b, part, list, fill, remove, pause } = lists;
      const keys = await fill(100, "x".repeat(1_000));
      const first = await part(a, { entriesMax: 1, reverse });
      await Promise.all(keys.map((key) => remove(a, key)));
      await pause(10);
      script.sent.length = 0;
      expect(await list(b, { reverse }, first)).toHaveLength(100);
      const counts = script.sent.flatMap(({ body }) =>
        body.kind === "scanned" ? [body.page.values?.length ?? 0] : [],
      );
      expect(Math.max(...counts)).toBe(10);
    },
  );

  it("is refused for other keys than it was started with", async () => {
    const { a, part, fill } = await startLists();
    await fill(30, "old");
    await expect(part(a, { ...page, ...withPrefix("k") }, await part(a, page))).rejects.toMatchObject(lost);
  });

  it("is refused before its first entry while eight snapshots are in use, and then replaces the idlest", async () => {
    const lists = await startLists("abc", { limits: small });
    const { a, part, list, fill, pause } = lists;
    const keys = await fill(30, "old");
    const started: SnapshotPart[] = [];
    for (let count = 0; count < 8; count++) {
      started.push(await part(a, page));
      await churn(lists, keys, "x".repeat(1_000));
    }
    await expect(part(a, page)).rejects.toMatchObject({ reason: "OVERLOADED" });
    expect(await list(a, compared)).toHaveLength(50);
    await pause(10_000);
    await part(a, page, started[0]);
    await part(a, page);
    await expect(part(a, page, started[1])).rejects.toMatchObject(lost);
    expect(await list(a, page, started[0])).toHaveLength(30);
  });

  it("gives up its snapshot of the store when the disk is low, and expires when nobody reads it", async () => {
    let room: FreeSpace = "ample";
    const lists = await startLists("abc", {
      limits: small,
      store: (inner) => Object.assign(inner, { room: () => room }),
    });
    const { a, part, fill, pause, clock } = lists;
    const keys = await fill(100, "old");
    const withSnapshot = await part(a, page);
    await churn(lists, keys);
    await part(a, page);
    room = "low";
    await pause(5_000);
    room = "ample";
    await expect(part(a, page, withSnapshot)).rejects.toMatchObject(lost);
    expect(a.replica.status().lists).toMatchObject({ open: 1, snapshots: 0 });
    clock.stall(15 * 60_000);
    await pause(10);
    await pause(10);
    expect(a.replica.status().lists).toEqual({ open: 0, snapshots: 0, bytes: 0 });
  });
});

describe("a limited snapshot", () => {
  const limited = { before: { next: "", mark: "12" }, isLimited: true, ...page };

  it.each([false, true])("compares only about as many keys as it returns (reverse: %s)", async (reverse) => {
    const { script, a, part, fill } = await startLists();
    const keys = await fill(1_000, "old");
    script.sent.length = 0;
    const { entries, next, mark } = await part(a, { ...limited, reverse });
    const expected = (reverse ? keys.toReversed() : keys).slice(0, 10);
    expect([entries.map(({ key }) => key), next, mark]).toEqual([expected, expected[9], undefined]);
    expect(script.sent.filter(({ body }) => body.kind === "scan")).toHaveLength(1);
  });

  it.each([false, true])(
    "has as many entries as its limit although keys are omitted (reverse: %s)",
    async (reverse) => {
      const { a, part, fill, put, pause } = await startLists();
      const keys = await fill(300, "");
      await Promise.all(keys.filter((_, at) => at % 20 === 0).map((key) => put(a, key, "kept")));
      await pause(10);
      const { entries } = await part(a, { ...limited, reverse, selects: ({ payload }) => payload.length > 0 });
      expect(entries).toHaveLength(10);
    },
  );

  it("spans several parts if its entries are large", async () => {
    const lists = await startLists();
    const keys = await lists.fill(100, "x".repeat(1_000));
    const query = { ...limited, bytesMax: 4_000 };
    const first = await lists.part(lists.a, query);
    await churn(lists, keys);
    const texts = await lists.list(lists.b, query, first);
    expect(texts).toEqual(keys.slice(0, 10).map((key) => `${key.slice(2)}=${"x".repeat(1_000)}`));
  });
});

it.each([false, true])(
  "a snapshot within ranges skips the gaps, and ends at no key in them (reverse: %s)",
  async (reverse) => {
    const { script, a, part, fill } = await startLists();
    await fill(1_000, "old");
    const within = [withPrefix("k/000"), withPrefix("k/090")];
    script.sent.length = 0;
    const first = await part(a, { ...compared, ...page, within, reverse });
    const second = await part(a, { ...page, within, reverse }, first);
    expect([first.entries.length, first.next]).toEqual([10, reverse ? "k/0900" : "k/0009"]);
    expect([second.entries.length, second.next]).toEqual([10, undefined]);
    expect(script.sent.filter(({ body }) => body.kind === "scan")).toHaveLength(2);
  },
);
