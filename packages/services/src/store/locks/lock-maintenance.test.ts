import { expect, it, onTestFinished, vi } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { MemoryReplica, memoryStoreNode } from "../../testing/store-nodes.test-support.ts";
import { lockPrefix } from "../leases/content.ts";
import { LockMaintenance } from "./lock-maintenance.ts";

it("lock maintenance limits the tracked unused locks, and still schedules paging a long queue", () => {
  const replica = new MemoryReplica();
  const maintenance = new LockMaintenance(new ManualClock(), (id) => id === "live", 10);
  maintenance.begin(memoryStoreNode(replica));
  onTestFinished(() => maintenance.stop());
  const queueEntry = (lease: string, fence = 1) => ({ lease, by: "", value: "", fence });
  for (let index = 0; index < 20; index++) {
    maintenance.lockStored(`${lockPrefix}free-${index}`, { fence: 1, places: [] });
    maintenance.lockStored(`${lockPrefix}expired-${index}`, { fence: 1, places: [queueEntry("ended")] });
    maintenance.lockStored(`${lockPrefix}held-${index}`, { fence: 1, places: [queueEntry("live")] });
  }
  maintenance.leaseEnded("live");
  expect(maintenance.size).toBe(10);
  const places = Array.from({ length: 64 }, (_, index) => queueEntry("live", index + 1));
  maintenance.lockStored(`${lockPrefix}busy`, { fence: 64, places });
  expect(maintenance.size).toBe(11);
});

it("lock maintenance tracks fewer free locks if their names are long", () => {
  const countTracked = (nameLength: number): number => {
    const maintenance = new LockMaintenance(new ManualClock(), () => false, undefined, 35_000);
    for (let index = 0; index < 200; index++)
      maintenance.lockStored(lockPrefix + String(index).padEnd(nameLength), { fence: 1, places: [] });
    return maintenance.size;
  };
  expect([countTracked(10), countTracked(512)]).toEqual([100, 20]);
});

it("lock maintenance deletes a backlog of free locks with at most 32 tasks in flight", async () => {
  const [replica, clock] = [new MemoryReplica(), new ManualClock()];
  const node = memoryStoreNode(replica);
  const read = vi.spyOn(replica, "read").mockReturnValue(new Promise(() => {}));
  const maintenance = new LockMaintenance(clock, () => false);
  maintenance.begin(node);
  onTestFinished(() => maintenance.stop());
  for (let index = 0; index < 200; index++) maintenance.lockStored(`${lockPrefix}${index}`, { fence: 1, places: [] });
  await clock.advance(6_000);
  expect(read).toHaveBeenCalledTimes(32);
});
