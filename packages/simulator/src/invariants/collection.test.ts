import { describe, expect, it } from "vitest";
import { onlyReplicatedTombstonesAreCollected } from "./catch-up.ts";
import {
  InvariantHarness,
  ballot,
  buildHistory,
  live,
  binaryRegister,
  tombstone,
} from "./invariant-harness.test-support.ts";

describe("invariant: only tombstones that every member stores are garbage-collected", () => {
  const chain = buildHistory("a", "b");
  const at = ballot(3, 9);

  /** Sets up two members that have adopted the given history, of which `holders` store the tombstone. */
  function createHarness(
    holders: readonly string[],
    links: readonly (typeof chain)[number][] = chain,
  ): InvariantHarness {
    const harness = new InvariantHarness(onlyReplicatedTombstonesAreCollected());
    for (const node of ["a", "b"]) harness.adopt(node, links);
    for (const node of holders) harness.write(node, { k: binaryRegister(at, at, tombstone) });
    return harness;
  }

  it("allows each member in turn to remove a tombstone that all members stored", () => {
    const harness = createHarness(["a", "b"]);
    harness.write("a", { k: undefined }, [], at);
    harness.write("b", { k: undefined }, [], at);
    expect(harness.problems).toEqual([]);
  });

  it("allows a promise-only record to be dropped", () => {
    const harness = createHarness([]);
    harness.write("a", { k: binaryRegister(at) });
    harness.write("a", { k: undefined }, [], at);
    expect(harness.problems).toEqual([]);
  });

  it("reports the removal of a tombstone that another member has not stored", () => {
    const harness = createHarness(["a"]);
    harness.write("a", { k: undefined }, [], at);
    expect(harness.problems).toEqual(["a collects 3.9.p of k, which store store-b has not seen"]);
  });

  it("reports the removal of a tombstone whose ballot is higher than the one that all members store", () => {
    const harness = createHarness(["a", "b"]);
    const later = ballot(3, 12);
    harness.write("a", { k: binaryRegister(later, later, tombstone) });
    harness.write("a", { k: undefined }, [], later);
    expect(harness.problems).toEqual(["a collects 3.12.p of k, which store store-b has not seen"]);
  });

  it("reports the removal of a live value, and any removal during a joint configuration", () => {
    const alive = createHarness([]);
    for (const node of ["a", "b"]) alive.write(node, { k: binaryRegister(at, at, live) });
    alive.write("a", { k: undefined }, [], at);
    expect(alive.problems).toEqual(["a collects 3.9.p of k, which is not deleted"]);
    const joint = createHarness(["a", "b"], chain.slice(0, 2));
    joint.write("a", { k: undefined }, [], at);
    expect(joint.problems).toEqual(["a collects 3.9.p of k in a joint configuration"]);
  });
});
