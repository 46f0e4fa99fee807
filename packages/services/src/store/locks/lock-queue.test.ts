import { eventually } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { MemoryReplica, memoryStoreNode } from "../../testing/store-nodes.test-support.ts";
import { encodeContent, leasePrefix, parseLock, lockPrefix } from "../leases/content.ts";
import { RestoredFences } from "./fencing-tokens.ts";
import { grantLease, revokeLease } from "../leases/lease.ts";
import { acquireLock, readHolder, releaseLock, resumeLock } from "./lock.ts";
import { notifyLockFollowers } from "./lock-events.ts";
import { LockMaintenance, deletePageIfUnreferenced, moveToPages } from "./lock-maintenance.ts";
import { pagePrefix, readFullQueue } from "./queue-pages.ts";
import { LockWaiters } from "./lock-waiters.ts";

const never = Number.POSITIVE_INFINITY;
const register = `${lockPrefix}job`;

/** Creates one node. The timers of its waiters and of its maintenance run only when a test advances `clock`. */
async function setUp(valueBytesMax = 1024 * 1024) {
  const [replica, clock] = [new MemoryReplica(), new ManualClock()];
  const hasLease = (id: string): boolean => replica.registers.has(leasePrefix + id);
  const followers = {
    lockWaiters: new LockWaiters(clock, hasLease),
    lockMaintenance: new LockMaintenance(clock, hasLease),
  };
  const node = memoryStoreNode(replica, { ...followers, valueBytesMax });
  replica.attention = { prefix: "time/", stored: (key, current) => notifyLockFollowers(followers, key, current) };
  onTestFinished(() => followers.lockMaintenance.stop());
  for (const id of ["a", "b"]) await grantLease(node, { id, ttlMs: 60_000 }, never);
  const lockRequest = (by: string | number, lease = "a") => ({
    name: "job",
    lease,
    by: String(by),
    value: `value ${by}`,
  });
  const storedLock = () => parseLock(replica.registers.get(register));
  const keysWithPrefix = (prefix: string) => [...replica.registers.keys()].filter((key) => key.startsWith(prefix));
  return {
    node,
    replica,
    clock,
    party: lockRequest,
    lock: storedLock,
    keys: keysWithPrefix,
    join: (by: string | number, lease?: string) => acquireLock(node, lockRequest(by, lease), 0),
    release: (by: string | number, lease?: string) => releaseLock(node, lockRequest(by, lease)),
    holder: () => readHolder(node, { name: "job", otherThan: undefined }, 0),
    /** Queues the callers 0 to `count` - 1, which get the tokens 1 to `count`. */
    fill: async (count: number, leaseOf: (index: number) => string = () => "a", valueLength = 0) => {
      await acquireLock(node, lockRequest(0, leaseOf(0)), 0);
      const rest = Array.from({ length: count - 1 }, (_, index) => lockRequest(index + 1, leaseOf(index + 1)));
      const { fence, places } = storedLock();
      const grantOf = (id: string) =>
        (JSON.parse(Buffer.from(replica.registers.get(leasePrefix + id)!.payload).toString()) as { grant: string })
          .grant;
      const added = rest.map(({ lease, by, value }, index) => {
        return {
          lease,
          by,
          value: value.padEnd(valueLength),
          fence: fence + index + 1,
          grant: grantOf(lease),
          requests: [`request ${by}`],
        };
      });
      await replica.write(register, encodeContent({ fence: fence + added.length, places: [...places, ...added] }));
    },
    page: () => moveToPages(node, register, storedLock()),
    /** Runs the maintenance until the condition holds. */
    maintain: (condition: () => void) => {
      followers.lockMaintenance.begin(node);
      const advance = async (): Promise<void> => {
        await clock.advance(6_000);
        condition();
      };
      return eventually(advance);
    },
    /** Delays the next change of the lock that comes after `skip` others. */
    delayChange: (skip = 0) => {
      const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const change = replica.change.bind(replica);
      let count = 0;
      replica.change = async (key, ...rest) => {
        if (key === register && count++ === skip) {
          reached.resolve();
          await resumed.promise;
        }
        return await change(key, ...rest);
      };
      return { reached: reached.promise, resume: resumed.resolve };
    },
  };
}

describe("a lock with a long wait queue", () => {
  it("keeps its register small, and is served in order", async () => {
    const { fill, page, replica, holder, release, lock: storedLock } = await setUp();
    await fill(1_001);
    await page();
    expect(replica.registers.get(register)?.payload.length).toBeLessThan(16_000);
    for (let index = 0; index < 70; index++) {
      expect(await holder()).toMatchObject({ fence: index + 1, value: `value ${index}`, waiting: 1_000 - index });
      await release(index);
    }
    expect(storedLock().places.length).toBeLessThan(64);
  });

  it("finds a waiter that was moved to a queue page when it retries or releases", async () => {
    const { fill, page, join, release, holder } = await setUp();
    await fill(130);
    await page();
    expect(await join(70)).toEqual({ fence: 71, ahead: 70 });
    expect([await release(40), await release(40)]).toEqual([true, false]);
    await page();
    expect([await join(100), await join("new")]).toEqual([
      { fence: 101, ahead: 99 },
      { fence: 131, ahead: 129 },
    ]);
    expect(await holder()).toMatchObject({ waiting: 129 });
  });

  it("skips expired waiters in its queue pages", async () => {
    const { node, fill, page, holder } = await setUp();
    await fill(200, (index) => (index === 150 ? "b" : "a"));
    await page();
    await revokeLease(node, "a", never);
    expect(await holder()).toMatchObject({ fence: 151, lease: "b" });
  });

  it("rejects a waiter if the whole queue would no longer fit in its register", async () => {
    const { node, party, fill, page } = await setUp(8_000);
    const joinWithLargeValue = (by: string) => acquireLock(node, { ...party(by), value: "v".repeat(1_000) }, 0);
    await fill(900, undefined, 1_000);
    await page();
    // A value limit below 1 MiB does not apply to locks.
    await joinWithLargeValue("next");
    const joinMore = async (): Promise<void> => {
      for (let index = 0; index < 50; index++) await joinWithLargeValue(`new ${index}`);
    };
    await expect(joinMore()).rejects.toMatchObject({ reason: "OVERLOADED" });
  });

  it("does not revive a waiter that left while its queue page was being written", async () => {
    const { fill, page, release, holder, delayChange } = await setUp();
    await fill(100);
    const store = delayChange();
    const paging = page();
    await store.reached;
    await release(40);
    store.resume();
    await paging;
    expect([(await holder()).waiting, await release(40)]).toEqual([98, false]);
  });

  it("loses no waiter if a page is deleted before a slow node adds it", async () => {
    const { node, replica, fill, page, keys: keysWithPrefix, lock: storedLock, delayChange } = await setUp();
    await fill(64);
    const store = delayChange();
    const paging = page();
    await store.reached;
    expect(await deletePageIfUnreferenced(node, keysWithPrefix(pagePrefix).at(0)!.slice(pagePrefix.length))).toBe(true);
    store.resume();
    await paging;
    expect(await readFullQueue(replica, register, storedLock(), never)).toHaveLength(64);
  });

  it("is split into pages in the background, and its pages are deleted once it is free", async () => {
    const { node, replica, fill, keys: keysWithPrefix, lock: storedLock, maintain } = await setUp();
    await fill(130);
    await maintain(() => expect(storedLock().pages).toHaveLength(3));
    for (const { id } of storedLock().pages ?? []) expect(await deletePageIfUnreferenced(node, id)).toBe(false);
    expect(await readFullQueue(replica, register, storedLock(), never)).toHaveLength(130);
    await revokeLease(node, "a", never);
    await maintain(() => expect(keysWithPrefix("time/lock")).toEqual([]));
  });

  it("keeps its order in a restored cluster, with higher fencing tokens", async () => {
    const { replica, fill, page, lock: storedLock, join } = await setUp();
    await fill(130);
    await page();
    const { payload } = replica.registers.get(register)!;
    await replica.write(
      register,
      new RestoredFences(2e12).restoreRegister({ key: register, payload, version: 1 }).payload,
    );
    const places = await readFullQueue(replica, register, storedLock(), never);
    expect(places.map(({ by, fence }) => [by, fence])).toEqual(
      Array.from({ length: 130 }, (_, index) => [String(index), 2e15 + index + 1]),
    );
    expect(await join("new")).toEqual({ fence: 2e15 + 131, ahead: 130 });
  });
});

describe("waiting for a lock", () => {
  it("a handover wakes only the next waiter, with one read of the lock and no timer", async () => {
    const { node, replica, party: lockRequest, fill, page, release } = await setUp();
    await fill(100);
    await page();
    const [woken, stop] = [[] as number[], new AbortController()];
    const waiting = vi.spyOn(node.lockWaiters, "wait");
    const waits = Array.from({ length: 99 }, async (_, index) => {
      await resumeLock(node, { ...lockRequest(index + 1), fence: index + 2 }, 60_000, stop.signal);
      woken.push(index + 1);
    });
    await eventually(() => expect(waiting).toHaveBeenCalledTimes(99));
    await release(0);
    await waits[0];
    const reads = vi.spyOn(replica, "read");
    for (let index = 1; index < 40; index++) {
      await release(index);
      await waits[index];
      expect(woken).toHaveLength(index + 1);
    }
    expect(reads.mock.calls.filter(([key]) => key === register).length).toBeLessThanOrEqual(40);
    stop.abort();
    await Promise.all(waits);
  });

  it("a resumed wait neither takes the lock of another entry nor queues again", async () => {
    const { node, party: lockRequest, join, release, holder } = await setUp();
    await join("holder");
    const { fence } = await join("waiter");
    await release("waiter");
    for (const resumed of [1, fence]) {
      await expect(resumeLock(node, { ...lockRequest("waiter"), fence: resumed }, 0)).rejects.toMatchObject({
        reason: "LOCKED",
      });
    }
    expect(await holder()).toMatchObject({ fence: 1, waiting: 0 });
  });

  const lockHeldBy = (fence: number) => ({
    fence: 2,
    places: [1, 2].filter((each) => each >= fence).map((each) => ({ lease: "a", by: "", value: "", fence: each })),
  });

  it.each([
    ["the local store is ahead of the quorum", true, 100],
    ["the local store misses the handover", false, 1_000],
  ])("the lock is granted if %s", async (_, isStored, withinMs) => {
    const clock = new ManualClock();
    const waiters = new LockWaiters(clock, () => true);
    let [chosen, seen] = [lockHeldBy(1), 0];
    const wait = waiters.wait(register, { fence: 2, until: 60_000, signal: undefined }, async () => chosen);
    void wait.then(({ places }) => (seen = places[0]?.fence ?? 0));
    await new Promise(setImmediate);
    if (isStored) waiters.lockStored(register, lockHeldBy(2));
    await new Promise(setImmediate);
    await clock.advance(20);
    expect(seen).toBe(0);
    chosen = lockHeldBy(2);
    await clock.advance(withinMs);
    expect(seen).toBe(2);
  });

  it("a wait that can fail over is rejected when the node stops serving", async () => {
    const clock = new ManualClock();
    const waiters = new LockWaiters(clock, () => true);
    const failed: boolean[] = [];
    for (const failsOver of [true, false]) {
      const wait = { fence: 2, until: 60_000, signal: undefined, failsOver };
      waiters.wait(register, wait, () => new Promise(() => {})).catch(() => failed.push(failsOver));
    }
    waiters.failOver();
    await new Promise(setImmediate);
    expect(failed).toEqual([true]);
  });
});

describe("R72: a free lock", () => {
  it("is deleted, and its fencing tokens keep increasing", async () => {
    const { join, release, keys: keysWithPrefix, maintain } = await setUp();
    for (const fence of [1, 2]) {
      expect(await join("")).toEqual({ fence, ahead: 0 });
      await release("");
      await maintain(() => expect(keysWithPrefix(lockPrefix)).toEqual([]));
    }
    expect(await join("")).toEqual({ fence: 3, ahead: 0 });
  });

  it("does not reissue a fencing token to a request that read the lower bound for tokens before the lock was deleted", async () => {
    const { replica, join, release, keys: keysWithPrefix, maintain, delayChange } = await setUp();
    const second = delayChange(1);
    const slow = join("slow");
    await second.reached;
    await join("fast");
    await release("fast");
    await maintain(() => expect(keysWithPrefix(lockPrefix)).toEqual([]));
    // A third request has created the lock again, and has not yet read the lower bound for fencing tokens.
    await replica.write(register, encodeContent({ fence: 0, places: [], creation: "later" }));
    second.resume();
    expect(await slow).toEqual({ fence: 2, ahead: 0 });
  });

  it.each([
    ["is held", false],
    ["has issued another token", true],
  ])("is kept if it %s by the time of the deletion", async (_, isReleased) => {
    const { node, join, release, lock: storedLock, maintain, delayChange } = await setUp();
    await join("first");
    await release("first");
    const deletion = delayChange();
    let isReached = false;
    void deletion.reached.then(() => (isReached = true));
    await maintain(() => expect(isReached).toBe(true));
    node.lockMaintenance.stop();
    await join("second");
    if (isReleased) await release("second");
    deletion.resume();
    await join("third");
    expect(storedLock().places.map(({ fence }) => fence)).toEqual(isReleased ? [3] : [2, 3]);
  });

  it("is deleted, while a held lock is kept", async () => {
    const { node, replica, join, keys: keysWithPrefix, maintain } = await setUp();
    await replica.write(register, encodeContent({ fence: 700, places: [] }));
    await acquireLock(node, { name: "held", lease: "b", by: "", value: "" }, 0);
    await maintain(() => expect(keysWithPrefix(lockPrefix)).toEqual([`${lockPrefix}held`]));
    expect(await join("")).toEqual({ fence: 701, ahead: 0 });
  });
});
