import { describe, expect, it } from "vitest";
import { collectedEverywhere } from "./collected-everywhere.ts";
import { Bench, ballot, chainTo, live, recordOf, tombstone } from "./observations.test-support.ts";

describe("invariant: only tombstones that every member stores are garbage-collected", () => {
  const chain = chainTo("a", "b");
  const at = ballot(3, 9);

  /** Sets up two members that have adopted the given history, of which `holders` store the tombstone. */
  function benchWith(holders: readonly string[], links: readonly (typeof chain)[number][] = chain): Bench {
    const bench = new Bench(collectedEverywhere());
    for (const node of ["a", "b"]) bench.adopt(node, links);
    for (const node of holders) bench.write(node, { k: recordOf(at, at, tombstone) });
    return bench;
  }

  it("allows each member in turn to remove a tombstone that all members stored", () => {
    const bench = benchWith(["a", "b"]);
    bench.write("a", { k: undefined }, [], at);
    bench.write("b", { k: undefined }, [], at);
    expect(bench.problems).toEqual([]);
  });

  it("allows a promise-only record to be dropped", () => {
    const bench = benchWith([]);
    bench.write("a", { k: recordOf(at) });
    bench.write("a", { k: undefined }, [], at);
    expect(bench.problems).toEqual([]);
  });

  it("reports the removal of a tombstone that another member has not stored", () => {
    const bench = benchWith(["a"]);
    bench.write("a", { k: undefined }, [], at);
    expect(bench.problems).toEqual(["a collects 3.9.p of k, which store store-b has not seen"]);
  });

  it("reports the removal of a tombstone whose ballot is higher than the one that all members store", () => {
    const bench = benchWith(["a", "b"]);
    const later = ballot(3, 12);
    bench.write("a", { k: recordOf(later, later, tombstone) });
    bench.write("a", { k: undefined }, [], later);
    expect(bench.problems).toEqual(["a collects 3.12.p of k, which store store-b has not seen"]);
  });

  it("reports the removal of a live value, and any removal during a joint configuration", () => {
    const alive = benchWith([]);
    for (const node of ["a", "b"]) alive.write(node, { k: recordOf(at, at, live) });
    alive.write("a", { k: undefined }, [], at);
    expect(alive.problems).toEqual(["a collects 3.9.p of k, which is not deleted"]);
    const joint = benchWith(["a", "b"], chain.slice(0, 2));
    joint.write("a", { k: undefined }, [], at);
    expect(joint.problems).toEqual(["a collects 3.9.p of k in a joint configuration"]);
  });
});
