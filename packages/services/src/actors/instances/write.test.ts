import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { forwardableMachines } from "../transitions/inline.test-support.ts";
import { executeTransition, removeState } from "./write.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) } },
});

let count = 0;
const uniqueName = (): string => `u${count++}`;

describe.each([false, true])("a conditional write (idempotency key: %s)", (once) => {
  const ifRevision = (revision: string) =>
    ({ condition: { kind: "revision", revision }, idempotencyKey: once ? uniqueName() : undefined }) as const;
  const mismatch = { reason: "REVISION_MISMATCH", outcome: "not-applied" };

  it("runs a transition or deletes a state only if the revision matches", async () => {
    const optionsOf = () => ({ machines: forwardableMachines([counter]) });
    const cluster = await VirtualCluster.of(["n1", "n2", "n3"], { optionsOf });
    const [n1, n2] = [cluster.node("n1"), cluster.node("n2")];
    const soon = (): number => cluster.now() + 50_000;
    const instance = { machine: "counter", id: uniqueName() };
    const add = { ...instance, transition: "add", input: undefined };
    const { revision } = await executeTransition(n1, add, soon());
    expect(await executeTransition(n2, { ...add, ...ifRevision(revision!) }, soon())).toMatchObject({
      output: 2,
      version: 2,
    });
    await expect(executeTransition(n2, { ...add, ...ifRevision(revision!) }, soon())).rejects.toMatchObject(mismatch);
    await expect(removeState(n2, { ...instance, ...ifRevision(revision!) }, soon())).rejects.toMatchObject(mismatch);
    const latest = await executeTransition(n1, add, soon());
    expect(await removeState(n2, { ...instance, ...ifRevision(latest.revision!) }, soon())).toBe(1);
  });
});
