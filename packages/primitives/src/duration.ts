const unitsMs: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
const part = /(\d+(?:\.\d+)?)(ns|us|ms|s|m|h)/gy;

/** Converts a duration such as `250ms`, `1.5s` or `1h30m` to milliseconds. Returns NaN for other text. */
export function durationMs(text: string): number {
  if (text === "" || text.replaceAll(part, "") !== "") return Number.NaN;
  return [...text.matchAll(part)].reduce((sum, [, count, unit = ""]) => sum + Number(count) * (unitsMs[unit] ?? 0), 0);
}
