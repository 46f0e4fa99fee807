import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { makeBusy } from "../../store/txn/busy-cluster.test-support.ts";
import { startRoutedCluster } from "../../testing/routed-cluster.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (count: number) => ({ state: count + 1, output: count }) } },
});

describe("transactions that do not conflict", () => {
  it("stay local if they run a transition, whose code could delay the others in a group", async () => {
    const { sender, load: measureLatency } = await makeBusy(await startRoutedCluster({ machines: [counter] }));
    const before = sender.router.forwarded;
    await measureLatency(500, 5_000, (id) => [
      { kind: "execute", machine: "counter", id: `${id}`, transition: "add", inputJson: "" },
    ]);
    expect(sender.router.forwarded).toBe(before);
  });
});
