import type { Moment } from "@quorate/machine";
import type { Clock } from "@quorate/replica";
import type { BaseContext } from "./context.ts";

/** The time that the clocks of a majority of the members have passed. Alarms are due by it (R24). */
export function agreedTime({ replica, clock }: BaseContext): number {
  return Math.floor(replica().time?.() ?? clock.wall?.() ?? clock.now());
}

/** How often a node that has just started looks whether it has heard of the others' clocks. */
const lookMs = 10;

/** The time that a majority of the members agrees on, and a seed for random numbers: both belong to the operation. */
export async function momentAt({ clock, replica, random }: BaseContext, deadline: number): Promise<Moment> {
  const time = (): number | undefined => replica().timeAtMost?.();
  const isToCome = (): boolean => "timeAtMost" in replica() && replica().status().stage.kind === "member";
  while (time() === undefined && clock.wall !== undefined && clock.now() < deadline && isToCome()) {
    await new Promise<void>((resolve) => void clock.after(lookMs, resolve));
  }
  const now = notBefore(clock, Math.floor(time() ?? clock.wall?.() ?? clock.now()));
  return { now, seed: random.uint32() };
}

/** What the members agree on becomes narrower as they hear of each other, so that it may be a little less than a moment ago. */
const steadyMs = 1_000;
const latest = new WeakMap<Clock, number>();

function notBefore(clock: Clock, now: number): number {
  const last = latest.get(clock) ?? now;
  // A clock that is set back is another matter.
  const steady = last > now && last - now < steadyMs ? last : now;
  latest.set(clock, steady);
  return steady;
}
