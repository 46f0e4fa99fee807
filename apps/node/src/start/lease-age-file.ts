import { rename, writeFile } from "node:fs/promises";
import { leaseAgeLogPath, readLeaseAgeLog } from "../base/lease-age-log.ts";
import type { Logger } from "../base/log.ts";
import type { LeaseAges } from "@quorate/services/internal";

/** Keeps the ages of leases in a file of the data directory. Call it before the store reports its leases. */
export async function persistLeaseAges(directory: string, ages: LeaseAges, log: Logger): Promise<void> {
  const path = leaseAgeLogPath(directory);
  const temporaryPath = `${path}.new`;
  let isFailing = false;
  const logIfFailed = async (writing: Promise<void>): Promise<void> => {
    try {
      await writing;
      isFailing = false;
    } catch (error) {
      if (!isFailing)
        log.warn(
          { err: error },
          "cannot save the remaining TTLs of leases; leases may expire late if this node restarts",
        );
      isFailing = true;
      throw error;
    }
  };
  ages.resume((await readLeaseAgeLog(directory))?.lines ?? [], {
    append: (lines) => logIfFailed(writeFile(path, lines, { flag: "a", mode: 0o600 })),
    replace: (lines) =>
      logIfFailed(writeFile(temporaryPath, lines, { mode: 0o600 }).then(() => rename(temporaryPath, path))),
  });
}
