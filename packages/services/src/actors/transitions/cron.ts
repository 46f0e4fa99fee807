import { BoundedMap, messageOf } from "@quorate/primitives";
import { Cron, CronPattern } from "croner";

// Evaluates cron expressions. A `Cron` without a callback starts no timer.

/** With "no-wildcard", as in Vixie cron, a list of hours runs once per listed hour when the clocks change. */
const syntax = { mode: "5-part", fixedTimeRule: "no-wildcard" } as const;

const parsed = new BoundedMap<string, Cron>(64);
/** Time zone conversions are slow, and many instances ask for the same times, especially after an outage. */
const results = new BoundedMap<string, number>(4_096);

/** The first matching Unix time after `after`. Throws if there is none, or if the expression or time zone is invalid. */
export function nextCronTime(expression: string, timeZone: string, after: number): number {
  const key = JSON.stringify([expression, timeZone]);
  const resultKey = key + Math.floor(after / 1_000);
  const known = results.get(resultKey);
  if (known !== undefined) return known;
  const cron = parsed.get(key) ?? parseCron(expression, timeZone);
  parsed.set(key, cron);
  // oxlint-disable-next-line no-restricted-globals -- converts the given time, and does not read the clock
  const next = cron.nextRun(new Date(after))?.getTime();
  if (next === undefined) throw new TypeError(`cron must match a future time, got ${JSON.stringify(expression)}`);
  results.set(resultKey, next);
  return next;
}

function parseCron(expression: string, timeZone: string): Cron {
  const { isFixedTime } = parsePattern(expression);
  if (timeZone === "UTC") return new Cron(expression, { ...syntax, utcOffset: 0 });
  // "* 2 * 3 0L" matches only times that Berlin skips. Searching centuries for another match would block the node.
  if (!isFixedTime && /[#L+]/i.test(expression.trim().split(/\s+/)[4] ?? "")) {
    const requirement = "must list its minutes and hours without * or /";
    throw new TypeError(`cron with #, L or + in the day of week ${requirement}, got ${JSON.stringify(expression)}`);
  }
  // Croner caches a formatter for every name without a limit, and names are case-insensitive.
  const options = { ...syntax, timezone: timeZone.toLowerCase() };
  if (Cron.validate(expression, options).valid) return new Cron(expression, options);
  throw new TypeError(`timeZone must be an IANA time zone such as "Europe/Berlin", got ${JSON.stringify(timeZone)}`);
}

/** Unlike `Cron`, this does not accept a date in place of an expression. */
function parsePattern(expression: string): CronPattern {
  const got = `got ${JSON.stringify(expression)}`;
  if (!/^(@[a-z]+|\S+(\s+\S+){4})$/i.test(expression.trim())) {
    throw new TypeError(`cron must have five fields (minute, hour, day of month, month, day of week), ${got}`);
  }
  try {
    return new CronPattern(expression, undefined, syntax);
  } catch (cause) {
    const detail = messageOf(cause).replace("CronPattern: ", "");
    throw new TypeError(`cron must be a valid expression, ${got}: ${detail}`, { cause });
  }
}
