import type { Register } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import type { SnapshotQuery } from "../../api/listing.ts";
import { emptyEnvelope, encodeEnvelope } from "../../encoding/envelope.ts";
import { ballotOf } from "../../test-support/acceptor.test-support.ts";
import { startVirtualCluster } from "../../test-support/virtual-cluster.test-support.ts";
import { Deletions } from "./deletions.ts";

const all = { from: "", end: undefined };
const tombstone = (deletedAt: number, accepted: number, promised: number): Register => ({
  promised: ballotOf(promised),
  accepted: ballotOf(accepted),
  value: encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(deletedAt) }),
});

describe("the log of recently deleted keys", () => {
  it("counts each deletion once, however often its tombstone is promised or accepted again", () => {
    const deletions = new Deletions();
    const countsAsDeletion = (register: Register | undefined): boolean => {
      const { count } = deletions;
      deletions.onWritten("k", register);
      return deletions.mayHaveDeletedIn(all, count);
    };
    expect(countsAsDeletion(tombstone(5, 5, 5))).toBe(true);
    expect(countsAsDeletion(tombstone(5, 5, 9))).toBe(false);
    expect(countsAsDeletion(tombstone(5, 10, 10))).toBe(false);
    expect(countsAsDeletion(tombstone(12, 12, 12))).toBe(true);
    expect(countsAsDeletion(undefined)).toBe(false);
    expect(countsAsDeletion(tombstone(14, 14, 14))).toBe(true);
  });

  it.each([
    [10, 4_096],
    [1_000, 512],
  ])("remembers, of keys with %i characters, the last %i", (length, remembered) => {
    const deletions = new Deletions();
    for (let index = 0; index < 5_000; index++) deletions.onWritten(`a${index}`.padEnd(length), tombstone(5, 5, 5));
    const mayHaveDeleted = (from: string, since: number) => deletions.mayHaveDeletedIn({ from, end: undefined }, since);
    const oldest = 5_000 - remembered;
    expect([mayHaveDeleted("b", oldest - 1), mayHaveDeleted("b", oldest)]).toEqual([true, false]);
    expect(mayHaveDeleted("a", 4_999)).toBe(true);
  });

  it("lets a long snapshot finish while a tombstone cannot be collected because a member is down", async () => {
    const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1);
    onTestFinished(() => cluster.close());
    const n1 = cluster.node("n1");
    const keys = ["a", "b", "c", "d", "e"];
    for (const key of [...keys, "deleted"]) await cluster.put(n1, key, "1");
    cluster.node("n3").crash();
    await cluster.remove(n1, "deleted");
    await cluster.pause(20_000);
    const found: string[] = [];
    for (let before: SnapshotQuery["before"]; ;) {
      const query = { from: "a", end: "z", entriesMax: 1, bytesMax: 1_000, before };
      const { entries, next, mark } = await n1.replica.snapshot(query, cluster.now() + 5_000);
      found.push(...entries.map(({ key }) => key));
      if (next === undefined || mark === undefined) break;
      before = { next, mark };
      await cluster.pause(3_000);
    }
    expect(found).toEqual(keys);
  });
});
