import { describe, expect, it } from "vitest";
import { grantLease, readLease, renewLease } from "./lease.ts";
import { acquireLock, acquireOrLeave, releaseLock } from "../locks/lock.ts";
import { putWithLease } from "./put.ts";
import {
  type StoreEnvironment,
  runStoreWithFaults,
  fewerSeeds,
  seeds,
} from "../../testing/store-nodes.test-support.ts";

/** A resource that several workers update, each while it holds the lock. */
class ProtectedResource {
  readonly #checksFence: boolean;
  #fence = 0;
  #value = 0;
  #updates = 0;

  constructor(checksFence: boolean) {
    this.#checksFence = checksFence;
  }

  get lost(): number {
    return this.#updates - this.#value;
  }

  read(fence: number): number {
    this.#fence = Math.max(this.#fence, fence);
    return this.#value;
  }

  write(fence: number, value: number): void {
    if (this.#checksFence && fence < this.#fence) return;
    this.#value = value;
    this.#updates++;
  }
}

interface Scenario {
  readonly environment: StoreEnvironment;
  readonly checked: ProtectedResource;
  readonly unchecked: ProtectedResource;
  readonly holders: Set<{ readonly isSure: () => boolean; readonly name: string }>;
  highest: number;
  turns: number;
}

/** Repeatedly acquires the lock as the client library does, and sometimes pauses just before it writes. */
async function runWorker(scenario: Scenario, name: string): Promise<void> {
  const { environment, holders, checked, unchecked } = scenario;
  const { now, sleep, stream, requestAnyNode, accuse } = environment;
  const rate = 1 + stream.between(-10, 10) / 1_000;
  // The faults of some seeds leave little time with a quorum.
  for (let turn = 0; !environment.isCalm() || scenario.turns < 10; turn++) {
    const ttlMs = 1_000 * stream.between(1, 3);
    const party = { lease: `${name}-${turn}`, by: name };
    let sentAt = now();
    let wakesAt = 0;
    let isOver = false;
    const isLeaseValid = () => !isOver && (now() - sentAt) * rate < (7 / 8) * ttlMs;
    const keepAlive = async () => {
      for (;;) {
        await sleep(ttlMs / 3 / rate);
        if (now() < wakesAt) await sleep(wakesAt - now());
        if (!isLeaseValid()) return;
        const at = now();
        const isRenewed = await requestAnyNode((node, until) => renewLease(node, party.lease, until));
        if (isRenewed !== undefined && isLeaseValid()) sentAt = at;
      }
    };
    const granted = await requestAnyNode((node, until) => grantLease(node, { id: party.lease, ttlMs }, until));
    if (granted === undefined) continue;
    const renewal = keepAlive().catch(() => {
      if (isLeaseValid()) accuse("no lease ends early", "R24", `${party.lease} has ended, and ${name} counts on it`);
    });
    while (isLeaseValid()) {
      if (stream.chance(0.5)) {
        // An attempt whose connection was reset reaches some node before or after its retry.
        const reset = { ended: AbortSignal.abort(), isClosed: () => true };
        void sleep(stream.between(0, 100))
          .then(() =>
            requestAnyNode((node) => acquireOrLeave(node, { name: "file", ...party, value: "" }, 1_000, reset)),
          )
          .catch(() => undefined);
      }
      const position = await requestAnyNode((node) =>
        acquireLock(node, { name: "file", ...party, value: "" }, node.clock.now() + 1_000),
      ).catch(() => undefined);
      if (position?.ahead !== 0 || !isLeaseValid()) continue;
      const { fence } = position;
      for (const other of holders) {
        if (other.isSure()) accuse("one holder at a time", "R73", `${other.name} has the lock, and ${name} gets it`);
      }
      if (fence <= scenario.highest) accuse("numbers grow", "R72", `${name} has ${fence} after ${scenario.highest}`);
      scenario.highest = Math.max(scenario.highest, fence);
      scenario.turns++;
      const holder = { isSure: isLeaseValid, name };
      holders.add(holder);
      const [one, other] = [checked.read(fence), unchecked.read(fence)];
      await sleep(stream.between(1, 100));
      if (isLeaseValid()) {
        if (stream.chance(0.2)) {
          wakesAt = now() + stream.between(1, 3 * ttlMs);
          await sleep(wakesAt - now());
        }
        checked.write(fence, one + 1);
        unchecked.write(fence, other + 1);
      }
      holders.delete(holder);
      break;
    }
    // Some workers crash while they hold the lock.
    if (isLeaseValid() && stream.chance(0.8)) {
      await requestAnyNode((node) => releaseLock(node, { name: "file", ...party })).catch(() => undefined);
    }
    isOver = true;
    await renewal;
  }
}

describe("R73: a lock under node crashes, pauses, clock drift and paused holders", () => {
  let lost = 0;

  it.each(seeds)("has one holder at a time and increasing fencing tokens (seed %i)", async (seed) => {
    let scenario: Scenario | undefined;
    const violation = await runStoreWithFaults(seed, async (environment) => {
      const files = { checked: new ProtectedResource(true), unchecked: new ProtectedResource(false) };
      scenario = { environment, ...files, holders: new Set(), highest: 0, turns: 0 };
      const { length } = await Promise.all(["a", "b", "c", "d"].map((name) => runWorker(scenario as Scenario, name)));
      expect(length).toBe(4);
    });
    expect(violation).toBeUndefined();
    expect(scenario?.turns).toBeGreaterThan(9);
    expect(scenario?.checked.lost).toBe(0);
    lost += scenario?.unchecked.lost ?? 0;
  });

  it("loses updates if the protected resource does not check fencing tokens", () => expect(lost).toBeGreaterThan(0));
});

describe("R24: a lease that gets new keys but no keep-alives, under injected faults", () => {
  it.each(fewerSeeds)(
    "expires but never early, and reusing its id does not revive its lock (seed %i)",
    async (seed) => {
      const [lease, ttlMs] = ["reused", 3_000];
      const fences: number[] = [];
      const violation = await runStoreWithFaults(seed, async ({ now, sleep, requestAnyNode, accuse, isCalm }) => {
        const tryRequest: StoreEnvironment["requestAnyNode"] = (act) => requestAnyNode(act).catch(() => undefined);
        // The last lease is granted after the fault phase, when no outage can end it.
        for (let isLast = false, keys = 0; !isLast;) {
          isLast = isCalm() && fences.length >= 2;
          while ((await tryRequest((node, until) => grantLease(node, { id: lease, ttlMs }, until))) === undefined);
          const sentAt = now();
          const isRenewed = (await tryRequest((node, until) => renewLease(node, lease, until))) !== undefined;
          const position = await tryRequest((node) => acquireLock(node, { name: "file", lease, by: "", value: "" }, 0));
          if (position?.ahead === 0) fences.push(position.fence);
          while (
            (await tryRequest(async (node, until) => (await readLease(node, lease, until)) === undefined)) !== true
          ) {
            const put = { key: `k${keys++}`, value: new Uint8Array(), lease };
            await tryRequest((node, until) => putWithLease(node, put, until));
            await sleep(300);
          }
          const livedMs = now() - sentAt;
          if (isRenewed && livedMs < 0.98 * ttlMs) accuse("no lease ends early", "R24", `it lived ${livedMs} ms`);
        }
      });
      expect(violation).toBeUndefined();
      expect(fences.length).toBeGreaterThan(2);
      expect(fences).toEqual([...new Set(fences)].toSorted((a, b) => a - b));
    },
  );
});
