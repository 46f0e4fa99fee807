import { checkExactFields, checkInteger, checkText } from "./fields.ts";

/** When a recurring alarm runs: at a fixed interval, or at the times that match a cron expression. */
export type Schedule = (
  | {
      /** The interval in milliseconds, from 100 ms to 366 days. */
      readonly everyMs: number;
    }
  | {
      /** Minute, hour, day of month, month and day of week, such as `"30 9 * * MON-FRI"`. */
      readonly cron: string;
      /** An IANA time zone, such as `"Europe/Berlin"`. Default: UTC. */
      readonly timeZone?: string | undefined;
    }
) & {
  /**
   * No run is earlier than this Unix time in milliseconds. With `everyMs`, the runs are at this time plus multiples of
   * the interval.
   */
  readonly startAt?: number | undefined;
};

const everyMsMin = 100;
const everyMsMax = 366 * 24 * 3_600_000;
const textLengthMax = 256;
/** The start of the year 3000. */
const startAtMax = 32_503_680_000_000;

/**
 * Returns a schedule in its stored form, or throws a TypeError. The syntax of `cron` and the name of the time zone are
 * left to the node, which computes the times. `otherFields` may also be present.
 */
export function parseSchedule(given: Readonly<Record<string, unknown>>, otherFields: readonly string[] = []): Schedule {
  const { everyMs, cron, timeZone, startAt } = given;
  checkExactFields(given, [...otherFields, "everyMs", "cron", "timeZone", "startAt"], "a recurring alarm");
  const start = startAt === undefined ? {} : { startAt: checkInteger("startAt", startAt, 0, startAtMax) };
  if (everyMs === undefined) {
    const zone = timeZone === undefined ? "UTC" : checkText("timeZone", timeZone, textLengthMax);
    return { cron: checkText("cron", cron, textLengthMax), timeZone: zone, ...start };
  }
  if (cron !== undefined || timeZone !== undefined) throw new TypeError("everyMs cannot be used with cron or timeZone");
  return { everyMs: checkInteger("everyMs", everyMs, everyMsMin, everyMsMax), ...start };
}
