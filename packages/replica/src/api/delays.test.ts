import { afterEach, describe, expect, it } from "vitest";
import type { Transport } from "./ports.ts";
import type { Delays, SlowOperation, SlowStep } from "./delays.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`tests of what took long: SEED=${seed}`);

let cluster: VirtualCluster;
afterEach(() => cluster.close());

/** Starts three nodes whose frames are delayed by the current value of `lateMs`. */
async function start(lateMs: { now: number }) {
  const operations: SlowOperation[] = [];
  const steps: SlowStep[] = [];
  const delays: Delays = {
    operationMs: 100,
    onOperation: (operation) => void operations.push(operation),
    stepMs: 10,
    onStep: (step) => void steps.push(step),
  };
  const delayTransport = (plain: Transport, clock: { after(ms: number, task: () => void): unknown }): Transport => ({
    connect: (to) => {
      const link = plain.connect(to);
      return {
        protocol: 9,
        localProtocol: 9,
        send: (frame) => (lateMs.now === 0 ? link.send(frame) : void clock.after(lateMs.now, () => link.send(frame))),
      };
    },
    listen: (receive) => plain.listen(receive),
    close: () => plain.close(),
  });
  cluster = await startVirtualCluster(["a", "b", "c"], seed, { delays, transport: delayTransport });
  return { operations, steps };
}

describe("slow operation reports", () => {
  it("do not keep the operations of a round from ending if they throw", async () => {
    const onOperation = (): never => {
      throw new Error("the log is closed");
    };
    const delays: Delays = { operationMs: 0, onOperation, stepMs: Infinity, onStep: () => {} };
    cluster = await startVirtualCluster(["a"], seed, { delays });
    const puts = ["one", "two"].map((text) => cluster.put(cluster.node("a"), "k", text));
    expect((await Promise.all(puts)).map(({ version }) => version)).toEqual([1, 2]);
  });

  it("are made only for slow operations, and name the last store to respond in each step", async () => {
    const late = { now: 0 };
    const { operations, steps } = await start(late);
    const a = cluster.node("a");
    await cluster.put(a, "k", "quick");
    expect(operations.filter(({ key }) => key === "k")).toEqual([]);
    late.now = 120;
    await cluster.put(a, "k", "slow");
    expect(operations).toContainEqual({ key: "k", kind: "change", tookMs: expect.any(Number) });
    const own = a.replica.status().store;
    const step = steps.find((each) => each.key === "k" && each.step === "accept");
    expect(step?.tookMs).toBeGreaterThanOrEqual(120);
    expect(step?.last).not.toBe(own);
    expect(step?.silent).toHaveLength(1);
  });

  it("are also made for a failed operation, and list the members that did not respond", async () => {
    const { operations, steps } = await start({ now: 0 });
    await cluster.put(cluster.node("a"), "k", "v");
    for (const name of ["b", "c"]) cluster.node(name).crash();
    await expect(cluster.change(cluster.node("a"), "k", () => ({ kind: "delete", output: 0 }), 700)).rejects.toThrow();
    expect(operations.at(-1)).toMatchObject({ key: "k", kind: "change" });
    expect(steps.find(({ key, silent }) => key === "k" && silent?.length === 2)).toBeDefined();
  });
});
