import { expect, it } from "vitest";
import { runOperatorSeed } from "./operator.ts";

it("membership changes during partial partitions and slow disks leave a serving cluster serving", async () => {
  const events: string[] = [];
  for (let seed = 12_000_000; seed < 12_000_100; seed++) {
    const { violation, counts } = await runOperatorSeed(seed);
    expect(violation, `seed ${seed}`).toBeUndefined();
    events.push(...Object.keys(counts));
  }
  expect(events).toEqual(expect.arrayContaining(["change UNSAFE_RECONFIG", "change accepted with faults"]));
}, 120_000);

it("a change that races with a slow failover leaves the cluster serving", async () => {
  expect((await runOperatorSeed(12_205_354)).violation).toBeUndefined();
});
