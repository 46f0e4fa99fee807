import type { ConditionalAcceptBody } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { conditionalAcceptsCompleteTheirPrepare } from "./conditional-accepts.ts";
import { InvariantHarness, ballot, binaryRegister, buildHistory, live } from "./invariant-harness.test-support.ts";

const [base, missed, proposed] = [ballot(3, 10), ballot(3, 15, "q"), ballot(3, 20)];
const accept = { kind: "accept", key: "k", ballot: proposed, value: live, next: undefined } as const;
const question: ConditionalAcceptBody = { kind: "acceptIf", accept, conditions: [{ base, needsMark: false }] };
const accepted = { k: binaryRegister(proposed, proposed, live) };

/** `a` has promised `promised`, and sends a conditional accept. */
function start({ nodes = "abc", epoch = 3, promised = proposed } = {}): InvariantHarness {
  const harness = new InvariantHarness(conditionalAcceptsCompleteTheirPrepare());
  for (const node of nodes) harness.adopt(node, buildHistory(...nodes.split("")));
  harness.write("a", { k: binaryRegister(promised, base, live) });
  harness.send("a", { question }, { epoch });
  return harness;
}

describe("invariant: a conditional accept completes its prepare phase", () => {
  it("allows every store to accept it once another store has met the condition", () => {
    const harness = start();
    harness.write("c", { k: binaryRegister(missed, missed, live) });
    harness.write("b", accepted);
    harness.send("a", { question: accept }, { epoch: 3 });
    for (const node of ["a", "c"]) harness.write(node, accepted);
    expect(harness.problems).toEqual([]);
  });

  it.each([{ nodes: "abcd" }, { epoch: 2 }])("reports a sender that needs more than one store: %j", (setting) => {
    expect(start(setting).problems).toEqual([expect.stringContaining("forms no quorum with one other store")]);
  });

  it("reports a sender whose store has not promised", () => {
    expect(start({ promised: base }).problems).toEqual([expect.stringContaining("before its own store has promised")]);
  });

  it("reports an ordinary accept, or a local vote, before the first acceptance", () => {
    const harness = start();
    harness.send("a", { question: accept }, { epoch: 3 });
    harness.write("a", accepted);
    expect(harness.problems).toEqual([
      expect.stringContaining("without its condition"),
      expect.stringContaining("before another store"),
    ]);
  });

  it("reports a first acceptance that replaces a newer value", () => {
    const harness = start();
    harness.write("b", { k: binaryRegister(missed, missed, live) });
    harness.write("b", accepted);
    expect(harness.problems).toEqual([expect.stringContaining("is built on an older value")]);
  });
});
