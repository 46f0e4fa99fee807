import { durationMs as toMilliseconds } from "@quorate/primitives";
import { brandError } from "@quorate/protos/calls";

/** An invalid duration or size. The message contains the value and the accepted format. */
export class UnitError extends Error {
  static {
    brandError(this, "@quorate/services.UnitError");
  }

  override name = "UnitError";
}

const BYTES: Readonly<Record<string, number>> = { "": 1, B: 1, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };

/** The maximum delay of a Node.js timer, about 24.8 days, and therefore the maximum duration. */
const DURATION_MAX_MS = 2 ** 31 - 1;

/** Parses `250ms`, `10s`, `1.5m` or `1h30m` into whole milliseconds, at least 1. Throws {@link UnitError}. */
export function parseDurationMs(text: string): number {
  const scaled = Math.round(toMilliseconds(text.trim()));
  if (Number.isNaN(scaled) || scaled < 1 || scaled > DURATION_MAX_MS) {
    // An option may have a lower maximum of its own, so this one is named only when it is the cause.
    const limit = scaled > DURATION_MAX_MS ? "; the maximum is 596h" : "";
    throw new UnitError(
      `"${text}" is not a duration: use a positive number with a unit (ms, s, m, h), such as 30s${limit}`,
    );
  }
  return scaled;
}

/** Parses the TTL of a write: a duration, or `none` for a key that does not expire, which gives infinity. */
export function parseTtlMs(text: string): number {
  return text === "none" ? Number.POSITIVE_INFINITY : parseDurationMs(text);
}

/** Parses `512`, `64KiB` or `1MiB` into bytes, at least 1. Throws {@link UnitError}. */
export function parseSizeBytes(text: string): number {
  const [, digits, unit = ""] = /^(\d{1,15}(?:\.\d{1,6})?)(B|[KMG]iB)?$/.exec(text.trim()) ?? [];
  const scaled = Math.round(Number(digits) * (BYTES[unit] ?? 1));
  if (scaled < 1 || !Number.isSafeInteger(scaled)) {
    throw new UnitError(`"${text}" is not a size: use a number and a unit (B, KiB, MiB, GiB), such as 64KiB or 1MiB`);
  }
  return scaled;
}

/** Formats milliseconds for display: `250ms`, `1.5s`, `2m 5s`. */
export function formatDurationMs(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.round(durationMs)}ms`;
  if (durationMs < 60_000) return `${Number((durationMs / 1_000).toFixed(1))}s`;
  const seconds = Math.round(durationMs / 1_000);
  const rest = seconds % 60;
  return rest === 0 ? `${Math.floor(seconds / 60)}m` : `${Math.floor(seconds / 60)}m ${rest}s`;
}

/** Formats bytes with the largest unit that gives a whole number: `1MiB`, `64KiB`, `1500B`. */
export function formatSizeBytes(sizeBytes: number): string {
  for (const unit of ["GiB", "MiB", "KiB"]) {
    const factor = BYTES[unit] ?? 1;
    if (sizeBytes >= factor && sizeBytes % factor === 0) return `${sizeBytes / factor}${unit}`;
  }
  return `${sizeBytes}B`;
}
