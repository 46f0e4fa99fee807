import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { execute, readState } from "../actors/instances/execute.ts";
import { transact } from "../txn/txn.ts";
import { grantLease, readLease, renewLease } from "./lease.ts";
import { acquireLock, acquireOrLeave, releaseLock } from "../locks/lock.ts";
import { putWithLease } from "./put.ts";
import { type ClientEnvironment, runWithFaults } from "./faults.test-support.ts";

const firstSeed = Number(process.env["STORM_FROM"] ?? 1);
const seeds = Array.from({ length: Number(process.env["STORM_SEEDS"] ?? 5) }, (_, index) => firstSeed + index);
const fewerSeeds = seeds.slice(0, Math.ceil(seeds.length / 3));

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
  readonly environment: ClientEnvironment;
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
  for (let turn = 0; !environment.isCalm(); turn++) {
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
        if (other.isSure()) accuse("one holder at a time", "R24", `${other.name} has the lock, and ${name} gets it`);
      }
      if (fence <= scenario.highest) accuse("numbers grow", "R24", `${name} has ${fence} after ${scenario.highest}`);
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

describe("R24: a lock under node crashes, pauses, clock drift and paused holders", () => {
  let lost = 0;

  it.each(seeds)("has one holder at a time and increasing fencing tokens (seed %i)", async (seed) => {
    let scenario: Scenario | undefined;
    const violation = await runWithFaults(seed, {}, async (environment) => {
      const files = { checked: new ProtectedResource(true), unchecked: new ProtectedResource(false) };
      scenario = { environment, ...files, holders: new Set(), highest: 0, turns: 0 };
      const { length } = await Promise.all(["a", "b", "c", "d"].map((name) => runWorker(scenario as Scenario, name)));
      expect(length).toBe(4);
    });
    expect(violation).toBeUndefined();
    expect(scenario?.turns).toBeGreaterThan(4);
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
      const violation = await runWithFaults(seed, {}, async ({ now, sleep, requestAnyNode, accuse, isCalm }) => {
        const tryRequest: ClientEnvironment["requestAnyNode"] = (act) => requestAnyNode(act).catch(() => undefined);
        // The last lease is granted after the fault phase, when no outage can end it.
        for (let isLast = false, keys = 0; !isLast; ) {
          isLast = isCalm() && fences.length >= 2;
          while ((await tryRequest((node, until) => grantLease(node, { id: lease, ttlMs }, until))) === undefined);
          const sentAt = now();
          const isRenewed = (await tryRequest((node, until) => renewLease(node, lease, until))) !== undefined;
          const position = await tryRequest((node) => acquireLock(node, { name: "file", lease, by: "", value: "" }, 0));
          if (position?.ahead === 0) fences.push(position.fence);
          while (
            (await tryRequest(async (node, until) => (await readLease(node, lease, until)) === undefined)) !== true
          ) {
            const put = { key: `k${keys++}`, value: new Uint8Array(), expiry: { lease } };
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

/** Defines a machine that counts its alarms, and calls back when it sets one and when one fires. */
function defineAlarmMachine(sets: (name: string) => void, rings: (name: string) => void) {
  return defineMachine({
    name: "bell",
    initial: { sets: 0, fired: [] as string[] },
    transitions: {
      set: {
        apply: ({ sets: before, fired }: { readonly sets: number; readonly fired: string[] }) => {
          const name = `alarm ${before}`;
          sets(name);
          const alarms = { [name]: { afterMs: alarmMs, transition: "ring", input: name } };
          return { state: { sets: before + 1, fired }, alarms };
        },
      },
      ring: {
        input: z.string(),
        apply: ({ sets: before, fired }: { readonly sets: number; readonly fired: string[] }, name) => {
          rings(name);
          return { state: { sets: before, fired: [...fired, name] } };
        },
      },
    },
  });
}
const alarmMs = 10_000;

/** A member's knowledge of the other clocks is as old as the slowest message. */
const clockStalenessMs = 3_500;

describe("R24: alarms under injected faults", () => {
  it.each(seeds)("fire exactly once, and not early because of one wrong clock (seed %i)", async (seed) => {
    const setAt = new Map<string, number>();
    let virtualNowMs = () => 0;
    let accuse: ClientEnvironment["accuse"] = () => {};
    const bell = defineAlarmMachine(
      (name) => setAt.has(name) || setAt.set(name, virtualNowMs()),
      (name) => {
        const afterMs = virtualNowMs() - (setAt.get(name) ?? 0);
        if (afterMs < alarmMs - clockStalenessMs)
          accuse("no alarm comes early", "R24", `${name} rings after ${afterMs} ms`);
      },
    );
    const instance = { machine: "bell", id: "a" };
    let last = { sets: 0, fired: [] as readonly string[] };
    const violation = await runWithFaults(seed, { machines: new Map([[bell.name, bell]]) }, async (environment) => {
      const { now, sleep, stream, requestAnyNode } = environment;
      virtualNowMs = now;
      ({ accuse } = environment);
      while (!environment.isCalm()) {
        await requestAnyNode((node, until) =>
          execute(node, { ...instance, transition: "set", input: undefined }, until),
        );
        await sleep(stream.between(10, 3_000));
      }
      while (last.sets === 0 || last.fired.length < last.sets) {
        await sleep(500);
        const read = await requestAnyNode((node, until) => readState(node, "bell", "a", until));
        last = (read?.state as typeof last | undefined) ?? last;
      }
      await sleep(20_000);
      const read = await requestAnyNode((node, until) => readState(node, "bell", "a", until));
      last = (read?.state as typeof last | undefined) ?? last;
    });
    expect(violation).toBeUndefined();
    expect(last.sets).toBeGreaterThan(10);
    expect(last.fired.toSorted()).toEqual(Array.from({ length: last.sets }, (_, index) => `alarm ${index}`).toSorted());
  });
});

/** Every `open` sets an alarm that is due immediately, and counts how often it finds the previous one unfired. */
const gate = defineMachine({
  name: "gate",
  initial: { opened: 0, isOpen: false, overtaken: 0 },
  transitions: {
    open: {
      apply: ({ opened, isOpen, overtaken }) => ({
        state: { opened: opened + 1, isOpen: true, overtaken: overtaken + Number(isOpen) },
        alarms: { close: { at: 0, transition: "close" } },
      }),
    },
    close: { apply: (state) => ({ state: { ...state, isOpen: false } }) },
  },
});

describe("R24: due alarms under injected faults", () => {
  it.each(fewerSeeds)("fire before the next transition, also in a transaction (seed %i)", async (seed) => {
    const open = { machine: "gate", id: "a", transition: "open" };
    const success = [
      { kind: "execute", ...open, inputJson: "" },
      { kind: "put", key: "log", value: new Uint8Array() },
    ] as const;
    let last: typeof gate.initial | undefined;
    const violation = await runWithFaults(seed, { machines: new Map([[gate.name, gate]]) }, async (environment) => {
      const { sleep, stream, requestAnyNode, isCalm } = environment;
      const repeat = async (act: Parameters<typeof requestAnyNode>[0]) => {
        // The fault phase can leave little time with a quorum, so the client continues until it has made enough
        // progress.
        for (let done = 0; !isCalm() || done < 6; await sleep(stream.between(0, 1_000))) {
          if ((await requestAnyNode(act)) !== undefined) done++;
        }
      };
      await Promise.all([
        repeat((node, until) => execute(node, { ...open, input: undefined }, until)),
        repeat((node, until) =>
          transact(node, { kind: "txn", compare: [], success, failure: [], preview: false }, until),
        ),
      ]);
      while (last === undefined) {
        last = (await requestAnyNode((node, until) => readState(node, "gate", "a", until)))?.state as typeof last;
      }
    });
    expect(violation).toBeUndefined();
    expect(last?.opened).toBeGreaterThan(10);
    expect(last?.overtaken).toBe(0);
  });
});
