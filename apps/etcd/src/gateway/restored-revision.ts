/** Lua's cjson, which APISIX uses, prints 14 digits. */
const shortRevisionLimit = 1e14;
const epochMs = Date.UTC(2026, 0);
/** Above any namespace's write rate, and low enough to stay below the limit until 2057. */
const revisionsPerMs = 100;

/**
 * The first revision after a restore (E6). It exceeds every revision that the original or an earlier restore has issued.
 * Release 0.4.0 used the Unix time in microseconds, so a backup that it may have restored must not get a short revision.
 */
export function restoredRevision(backupRevision: number, nowMs: number, allowsShort: boolean): number {
  const clock = (nowMs - epochMs) * revisionsPerMs;
  // A namespace that was migrated from etcd can be ahead of the clock.
  const short = backupRevision < clock ? clock : backupRevision + clock;
  return allowsShort && clock > 0 && short < shortRevisionLimit ? short : nowMs * 1_000;
}
