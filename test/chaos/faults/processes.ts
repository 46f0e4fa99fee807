import { setTimeout as sleep } from "node:timers/promises";
import type { Fleet } from "../fleet/fleet.ts";
import type { Slot } from "../fleet/slot.ts";
import type { Random } from "../random.ts";
import type { FaultLog } from "./fault-log.ts";

/** The options of a fault injector. */
export interface FaultOptions {
  readonly fleet: Fleet;
  readonly random: Random;
  readonly tally: FaultLog;
  /** The names of the current members, as far as they are known. */
  readonly members: () => readonly string[];
  readonly stop: AbortSignal;
}

const PAUSE_LEAST_MS = 1_500;
const PAUSE_MOST_MS = 5_500;
const DOWN_MOST_MS = 3_000;
const BLACKOUT_CHANCE = 0.05;
const BLACKOUT_LEAST_MS = 1_000;

/** Kills and pauses node processes and fills their disks, usually leaving a majority available. */
export async function injectProcessFaults(options: FaultOptions): Promise<void> {
  const { fleet, random, stop } = options;
  while (!stop.aborted) {
    await sleepUnlessStopped(random.between(PAUSE_LEAST_MS, PAUSE_MOST_MS), stop);
    if (stop.aborted) return;
    const members = options.members();
    if (random.chance(BLACKOUT_CHANCE)) {
      const most = random.shuffled(members).slice(0, Math.floor(members.length / 2) + 1);
      options.tally.countFault("times without a quorum");
      await Promise.all(
        most.map((name) => injectProcessFault(options, fleet.slot(name), random.fork(), BLACKOUT_LEAST_MS)),
      );
      continue;
    }
    const enlisted = fleet.slots.filter((slot) => slot.enlisted && !slot.held);
    const candidates = enlisted.filter(({ condition }) => condition === "running");
    // Joining nodes count too, because a joint configuration also needs a majority of the new set.
    const unavailable = enlisted.filter(({ isServing, lost }) => !isServing || lost).length;
    const spare = Math.floor((members.length - 1) / 2) - unavailable;
    const chosen = candidates.length === 0 ? undefined : random.pick(candidates);
    if (chosen === undefined || spare <= 0) continue;
    // Not awaited, so that another node can fail while this one is down.
    void injectProcessFault(options, chosen, random.fork()).catch((error: unknown) =>
      options.tally.recordFailure(`no fault of ${chosen.name}`, error),
    );
  }
}

async function injectProcessFault(
  { fleet, tally, stop }: FaultOptions,
  slot: Slot,
  random: Random,
  leastMs: number = 0,
): Promise<void> {
  if (slot.condition !== "running" || slot.held) return;
  const choice = random.nextFloat();
  const forMs = leastMs + random.between(0, DOWN_MOST_MS) * random.nextFloat();
  if (choice < 0.5) {
    tally.countFault("kills");
    tally.record(`${slot.name} is killed, for ${Math.round(forMs)} ms`);
    slot.restartAt = performance.now() + forMs;
    await slot.kill();
  } else if (choice < 0.92) {
    tally.countFault("pauses");
    tally.record(`${slot.name} is paused for ${Math.round(forMs)} ms`);
    slot.pause();
    await sleepUnlessStopped(forMs, stop);
    slot.resume();
  } else if (slot.pid !== undefined && !slot.diskIsFull) {
    tally.countFault(`full disks (${slot.disk.kind})`);
    tally.record(`the disk of ${slot.name} is full (${slot.disk.kind})`);
    slot.diskIsFull = true;
    slot.restartAt = performance.now() + FULL_MS;
    try {
      await slot.disk.fill(slot.pid);
    } catch (error) {
      // An exit must not be attributed to a full disk when the disk has space.
      slot.diskIsFull = false;
      throw error;
    }
    await sleepUnlessStopped(FULL_MS, stop);
    // A node that wrote nothing meanwhile has not noticed the full disk. Restart it with free space.
    if (slot.diskIsFull) await slot.kill();
  }
  await fleet.restartExitedNodes();
}

const FULL_MS = 2_500;

/** Sleeps for `ms`, or until fault injection stops. */
export async function sleepUnlessStopped(ms: number, stop: AbortSignal): Promise<void> {
  await sleep(ms, undefined, { signal: stop }).catch(() => undefined);
}
