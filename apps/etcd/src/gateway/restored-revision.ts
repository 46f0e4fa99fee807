/** Lua's cjson, which APISIX uses, prints only 14 digits. */
const shortRevisionLimit = 1e14;
/** This clock outruns the writes of a namespace, and stays below the limit until 2083. */
const revisionsPerMs = 50;
const epochMs = 1_577_836_800_000; // 2020-01-01
const step = 1e12;

/**
 * The first revision of a restored namespace (E6). It comes from a clock, because a backup knows neither the later
 * writes nor the other restores.
 */
export function restoredRevision(backupRevision: number, nowMs: number, allowsShort = true): number {
  // A backup without `short-revisions` may have been restored to the time in microseconds before. A client that saw
  // such a revision would wait for it forever.
  const clock = allowsShort && backupRevision < shortRevisionLimit ? (nowMs - epochMs) * revisionsPerMs : nowMs * 1_000;
  if (clock > backupRevision) return clock;
  // The revision was migrated, or a clock is wrong. With whole steps, the result still advances with time.
  return clock + (Math.floor((backupRevision - clock) / step) + 1) * step;
}
