import { inspect } from "node:util";
import { durationMs } from "@quorate/primitives";

/** Milliseconds, or text such as `"500ms"`, `"30m"`, `"1.5h"`, `"29m 59s"` or `"30d"`. */
export type Duration = number | string;

/** 100 years. Much later times would lose precision. */
const durationMsMax = 36_500 * 86_400_000;

/** Converts a duration to whole milliseconds. Throws a TypeError that mentions `name` if it is invalid. */
export function millisecondsOf(name: string, duration: Duration): number {
  const ms = typeof duration === "string" ? parse(duration) : duration;
  if (typeof ms === "number" && ms >= 0 && ms <= durationMsMax) return Math.round(ms);
  throw new TypeError(
    `${name} must be a number of milliseconds or a string such as "30m" (units: ms, s, m, h, d), between 0 and 36500d, got ${inspect(duration)}`,
  );
}

/** Adds days, and a space after a unit, to the syntax of flags. */
function parse(text: string): number {
  const inHours = text.replaceAll(/(\d+(?:\.\d+)?)d/g, (_, days: string) => `${Number(days) * 24}h`);
  return durationMs(inHours.replaceAll(/(?<=[smh]) /g, ""));
}
