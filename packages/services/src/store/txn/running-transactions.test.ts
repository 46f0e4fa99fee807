import type { StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { RunningTransactions } from "./running-transactions.ts";

it("a transaction does not wait for those at its own member, after one has run elsewhere beside them", async () => {
  const [clock, running, owner] = [new ManualClock(), new RunningTransactions(), "owner" as StoreId];
  const waitsAt = (store: StoreId | undefined) =>
    clock.run(running.run(clock, store, ["k"], clock.now() + 10, async (hasWaited) => hasWaited));
  void running.run(clock, owner, ["k"], 0, () => clock.sleep(1_000));
  expect([await waitsAt(undefined), await waitsAt(owner), await waitsAt(undefined)]).toEqual([true, false, true]);
});
