import { Cron } from "croner";
import { expect, it, onTestFinished, vi } from "vitest";
import { expandSteps, nextCronTime } from "./cron.ts";
import { withFirstRuns } from "./recurrence.ts";

const start = Date.parse("2027-01-01T00:00:00Z");

it.each([
  ["0/15 * * * *", "0-59/15 * * * *"],
  ["1,5/20 2/6 3/10 FEB/3 +MON/2", "1,5-59/20 2-23/6 3-31/10 FEB-12/3 +MON-6/2"],
  [" */15  10-20/5 * JAN-JUN/2 *", " */15  10-20/5 * JAN-JUN/2 *"],
])("reads %j as %j", (given, expanded) => {
  expect(expandSteps(given)).toBe(expanded);
  expect(nextCronTime(given, "UTC", start)).toBe(nextCronTime(expanded, "UTC", start));
});

it("stores a step as a range, and keeps its next run when it is set again", () => {
  const alarm = (cron: string, at: number) => ({ a: { transition: "t", at, schedule: { cron, timeZone: "UTC" } } });
  const stored = alarm("0-59/15 * * * *", 900_000);
  expect(withFirstRuns(alarm("0/15 * * * *", 1), {})).toEqual(stored);
  expect(withFirstRuns(alarm("0/15 * * * *", 1_000_000), stored)).toEqual(stored);
});

it.each([
  ["0 0 */2 * MON", "2027-01-03"],
  ["0 0 */2 * +MON", "2027-01-11"],
  ["0 0 29 2 +SUN", "2032-02-29"],
])("%s first matches on %s", (cron, day) => {
  expect(nextCronTime(cron, "UTC", start)).toBe(Date.parse(day));
});

it.each(["30 23 24-30 3 +6", "0-59 23 24-30 3 +6"])("gives up early on %s, which Nuuk always skips", (cron) => {
  const conversions = vi.spyOn(Intl.DateTimeFormat.prototype, "formatToParts");
  onTestFinished(() => conversions.mockRestore());
  expect(() => nextCronTime(cron, "America/Nuuk", start)).toThrow("must match a future time");
  // Fewer than ten time zone conversions for each of 40 years, however many minutes match.
  expect(conversions.mock.calls.length).toBeLessThan(400);
});

it.each(["America/Nuuk", "Europe/Berlin", "America/Havana"])("agrees with an unbounded search in %s", (timezone) => {
  for (const cron of ["30 23 * 3 6L", "0,30 0,2,23 27,28 3 *", "30 23 24-30 3,10 +6", "30 0 * 3 0#2"]) {
    let at = start;
    for (const expected of new Cron(cron, { timezone, fixedTimeRule: "no-wildcard" }).nextRuns(12, new Date(start))) {
      at = nextCronTime(cron, timezone, at);
      expect(at, cron).toBe(expected.getTime());
    }
  }
});
