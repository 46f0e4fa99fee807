import type { Moment } from "@quorate/machine";
import { sleep } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { BaseContext } from "./context.ts";

/** The wall-clock time that a majority of the members have reached. It determines when alarms are due (R74). */
export function clusterTime({ replica, clock }: BaseContext): number {
  return Math.floor(replica().time() ?? clock.wall?.() ?? clock.now());
}

/**
 * A time that no member's {@link clusterTime} has passed, if the clocks are synchronized. Delayed messages make the
 * other members' clocks appear behind, so this node's own counts too, unless no delay can explain its lead.
 */
export function latestClusterTime({ replica, clock, requestTimeoutMs }: BaseContext): number {
  const own = clock.wall?.() ?? clock.now();
  const estimate = replica().timeAtMost() ?? own;
  return Math.floor(own - estimate < requestTimeoutMs ? Math.max(own, estimate) : estimate) + 1;
}

const jumpMs = 250;

/**
 * Whether the offset of a time from the monotonic clock has changed so much that timers must be set again, for example
 * after a suspend, a clock correction or contact with another member.
 */
export function hasTimeJumped(previousOffsetMs: number, offsetMs: number): boolean {
  return Math.abs(offsetMs - previousOffsetMs) > jumpMs;
}

/** How often a node that has just started checks whether it knows the other members' clocks. */
const checkMs = 10;

/** Returns the cluster time and the random seed that the transitions of one operation see. */
export async function sampleTimeAndSeed({ clock, replica, random }: BaseContext, deadline: number): Promise<Moment> {
  const readTime = (): number | undefined => replica().timeAtMost();
  let time = readTime();
  const willLearnTime = (): boolean => replica().status().stage.kind === "member";
  while (time === undefined && clock.wall !== undefined && clock.now() < deadline && willLearnTime()) {
    await sleep(clock, checkMs);
    time = readTime();
  }
  const now = suppressSmallRegression(clock, Math.floor(time ?? clock.wall?.() ?? clock.now()));
  return { now, seed: random.uint32() };
}

/**
 * The time estimate narrows as members exchange their times, so it can move back slightly. Backward steps below this
 * are suppressed.
 */
const regressionMsMax = 1_000;
const lastTimeByClock = new WeakMap<Clock, number>();

function suppressSmallRegression(clock: Clock, now: number): number {
  const last = lastTimeByClock.get(clock) ?? now;
  // A larger backward step means that a clock was set back, and is not suppressed.
  const adjusted = last > now && last - now < regressionMsMax ? last : now;
  lastTimeByClock.set(clock, adjusted);
  return adjusted;
}
