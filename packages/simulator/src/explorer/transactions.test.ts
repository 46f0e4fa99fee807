import { describe, expect, it } from "vitest";
import { explore } from "./explore.ts";
import { transactionScopes } from "./scopes/transactions.ts";
import { type TransactionModelState, transactionSystem } from "./transactions.ts";

const bounds = { statesMax: 100_000, depthMax: 1_000 };

describe("transaction model (R23)", () => {
  it.each(transactionScopes)("finds no violation in the first 4,000 states of the scope $name", (scope) => {
    const found = explore(transactionSystem(scope), { ...bounds, statesMax: 4_000 });
    expect(found.violation).toBeUndefined();
    expect(found.states).toBeGreaterThanOrEqual(4_000);
  });

  it("visits every state of two transactions with two keys each, and finds no violation", () => {
    const system = transactionSystem({ transactions: { "1": "ab", "2": "bc" }, writes: [["b", "w"]] });
    expect(explore(system, bounds)).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  it("reaches a state in which two transactions on the same keys have both committed", () => {
    const system = transactionSystem({ transactions: { "1": "ab", "2": "ab" }, writes: [] });
    // The model would also be safe if no transaction could commit.
    const invariant = ({ coordinators }: TransactionModelState) =>
      coordinators.every(({ told }) => told === "applied") ? "both committed" : undefined;
    expect(explore({ ...system, invariant }, bounds).violation?.reason).toBe("both committed");
  });

  it("finds a partially applied transaction if the primary key is not locked first", () => {
    const system = transactionSystem({ transactions: { "1": "ab", "2": "ab" }, writes: [], isHomeFirst: false });
    expect(explore(system, bounds).violation).toMatchObject({
      reason: "transaction 1 was applied only to a",
      steps: [
        "1 asks to hold a, b",
        "b takes hold of 1",
        "somebody meets the hold of 1 on b, and its home says over",
        "a takes hold of 1",
        "1 sends its decision to a",
        "a takes decide of 1",
        "b is freed of 1",
      ],
    });
  });
});
