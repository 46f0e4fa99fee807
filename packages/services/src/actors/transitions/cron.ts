import { BoundedMap, messageOf } from "@quorate/primitives";
import { Cron, CronDate, CronPattern } from "croner";

// Evaluates cron expressions. A `Cron` without a callback starts no timer.

/** With "no-wildcard", as in Vixie cron, a list of hours runs once per listed hour when the clocks change. */
const syntax = { mode: "5-part", fixedTimeRule: "no-wildcard" } as const;

/** The last value of each field. */
const fieldEnds = [59, 23, 31, 12, 6];
/** Croner stops at the year 10000, and the 28 years before it contain every possible calendar. */
const lastCalendarCycle = "9971-12-31T23:59:59Z";
/** Clocks skip a time once a year, and every calendar recurs within 40 years. */
const skippedDaysMax = 40;

/** Returns the first matching Unix time after the given one, if there is any. */
type Search = (after: number) => number | undefined;

const parsed = new BoundedMap<string, Search>(64);
/** Time zone conversions are slow, and many instances ask for the same times, especially after an outage. */
const results = new BoundedMap<string, number>(4_096);

/** The first matching Unix time after `after`. Throws if there is none, or if the expression or time zone is invalid. */
export function nextCronTime(expression: string, timeZone: string, after: number): number {
  const key = JSON.stringify([expression, timeZone]);
  const resultKey = key + Math.floor(after / 1_000);
  const known = results.get(resultKey);
  if (known !== undefined) return known;
  const search = parsed.get(key) ?? parseCron(expression, timeZone);
  parsed.set(key, search);
  const next = search(after);
  if (next === undefined) throw new TypeError(`cron must match a future time, got ${JSON.stringify(expression)}`);
  results.set(resultKey, next);
  return next;
}

/** Rewrites steps such as `5/15` as `5-59/15`. Schedules are stored in this form. */
export function expandSteps(expression: string): string {
  let position = 0;
  return expression.replaceAll(/\S+/g, (field) =>
    field.replaceAll(/(?<=^\+?|,)(\w+)\//g, `$1-${fieldEnds[position++]}/`),
  );
}

function parseCron(expression: string, timeZone: string): Search {
  const { isFixedTime } = parsePattern(expression);
  const expanded = expandSteps(expression);
  const calendar = new Cron(expanded, { ...syntax, utcOffset: 0 });
  if (calendar.nextRun(lastCalendarCycle) === null) return () => undefined;
  if (timeZone === "UTC") return (after) => calendar.nextRun(toDate(after))?.getTime();
  // "* 2 * 3 0L" matches only times that Berlin skips. Searching centuries for another match would block the node.
  if (!isFixedTime && /[#L+]/i.test(expression.trim().split(/\s+/)[4] ?? "")) {
    const requirement = "must list its minutes and hours without * or /";
    throw new TypeError(`cron with #, L or + in the day of week ${requirement}, got ${JSON.stringify(expression)}`);
  }
  // Croner caches a formatter for every name without a limit, and names are case-insensitive.
  const options = { ...syntax, timezone: timeZone.toLowerCase() };
  if (!Cron.validate(expanded, options).valid) {
    throw new TypeError(`timeZone must be an IANA time zone such as "Europe/Berlin", got ${JSON.stringify(timeZone)}`);
  }
  const zoned = new Cron(expanded, options);
  return (after) => {
    const start = isFixedTime ? findSearchStart(calendar, options.timezone, after) : after;
    return start === undefined ? undefined : zoned.nextRun(toDate(start))?.getTime();
  };
}

/**
 * Passes over the matches that do not run because the clocks skip from before them to the next day, as in Nuuk. Croner
 * would examine each such minute for 400 years. `calendar` matches local times as if they were UTC.
 */
function findSearchStart(calendar: Cron, timeZone: string, after: number): number | undefined {
  const now = new CronDate(toDate(after), timeZone);
  now.tz = 0;
  let match = calendar.nextRun(now.getDate());
  for (let skipped = 0; match !== null && skipped <= skippedDaysMax; skipped++) {
    const [day, time] = match.toISOString().split(/[TZ]/);
    if (new CronDate(`${day}T${time}`, timeZone).day === match.getUTCDate()) {
      return skipped === 0 ? after : new CronDate(`${day}T00:00:00`, timeZone).getTime() - 1;
    }
    match = calendar.nextRun(`${day}T23:59:59Z`);
  }
  return undefined;
}

// oxlint-disable-next-line no-restricted-globals -- converts the given time, and does not read the clock
const toDate = (time: number) => new Date(time);

/** Unlike `Cron`, this does not accept a date in place of an expression. */
function parsePattern(expression: string): CronPattern {
  const got = `got ${JSON.stringify(expression)}`;
  if (!/^(@[a-z]+|\S+(\s+\S+){4})$/i.test(expression.trim())) {
    throw new TypeError(`cron must have five fields (minute, hour, day of month, month, day of week), ${got}`);
  }
  try {
    return new CronPattern(expandSteps(expression), undefined, syntax);
  } catch (cause) {
    const detail = messageOf(cause).replace("CronPattern: ", "");
    throw new TypeError(`cron must be a valid expression, ${got}: ${detail}`, { cause });
  }
}
