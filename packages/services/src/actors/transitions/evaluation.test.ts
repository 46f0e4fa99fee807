import { type Change, type Current, PendingDecision } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { type Run, remoteChange } from "./evaluation.ts";

/** Adds one to the state, asynchronously as a runner process would. */
const run: Run = async ({ state = "0" }, steps) =>
  steps.map(() => ({ kind: "applied", state: String(Number(state) + 1), output: "null" }));

function registerWith(state: string): Current {
  return { payload: Buffer.from(state), revision: "r", version: 1 };
}

describe("a transition that a runner evaluates", () => {
  it("has its result reused only for the state that it was computed from", async () => {
    const change = remoteChange({ run, isForwarded: false, version: 1, fingerprint: "f" }, ["add"]);
    for (const [state, next] of [
      ["1", "2"],
      ["5", "6"],
    ] as const) {
      const pending = change(registerWith(state));
      expect(pending).toBeInstanceOf(PendingDecision);
      await (pending as PendingDecision).ready;
      expect(change(registerWith(state))).toMatchObject({ kind: "write", payload: Buffer.from(next) });
    }
  });

  it("runs with its own code after a reload that changes the version but not the fingerprint", async () => {
    const reloaded: Run = async () => [{ kind: "applied", state: "7", output: "null" }];
    const first = remoteChange({ run, isForwarded: false, version: 1, fingerprint: "f" }, ["add"]);
    const second = remoteChange({ run: reloaded, isForwarded: false, version: 2, fingerprint: "f" }, ["add"]);
    await (second(first(registerWith("1")) as PendingDecision) as PendingDecision).ready;
    expect(second(registerWith("2"))).toMatchObject({ kind: "write", payload: Buffer.from("7") });
  });

  it("can use the output of a finished evaluation as its input, even if another transition already does", async () => {
    const [first, second, third] = [0, 1, 2].map(() =>
      remoteChange({ run, isForwarded: false, version: 1, fingerprint: "f" }, ["add"]),
    ) as [Change<unknown>, Change<unknown>, Change<unknown>];
    const evaluated = first(registerWith("1")) as PendingDecision;
    await evaluated.ready;
    for (const follower of [second, third]) {
      const pending = follower(evaluated);
      expect(pending).toBeInstanceOf(PendingDecision);
      await (pending as PendingDecision).ready;
      expect(follower(registerWith("2"))).toMatchObject({ kind: "write", payload: Buffer.from("3") });
    }
  });
});
