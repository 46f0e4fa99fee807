import { inspect } from "node:util";

/** Milliseconds, or text such as `"500ms"`, `"30m"`, `"1.5h"`, `"29m 59s"` or `"30d"`. */
export type Duration = number | string;

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const part = /(\d+(?:\.\d+)?)(ms|s|m|h|d) ?/g;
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

function parse(text: string): number | undefined {
  if (text === "" || text.replace(part, "") !== "") return undefined;
  return [...text.matchAll(part)].reduce((ms, [, count, unit = ""]) => ms + Number(count) * (unitsMs[unit] ?? 0), 0);
}
