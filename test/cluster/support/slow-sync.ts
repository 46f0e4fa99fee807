import { execFileSync } from "node:child_process";
import { join } from "node:path";

const source = `#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
static int exists(const char *variable) { return getenv(variable) && access(getenv(variable), F_OK) == 0; }
static void delay(void) {
  if (exists("SLOW_SYNC_FILE")) usleep(1500000);
  while (exists("HUNG_SYNC_FILE")) usleep(10000);
}
int fsync(int fd) { delay(); return syscall(SYS_fsync, fd); }
int fdatasync(int fd) { delay(); return syscall(SYS_fdatasync, fd); }`;

/**
 * Returns an environment in which each sync takes 1.5 s while the file `slow` exists in `folder`, and blocks while the
 * file `hung` does.
 */
export function buildSyncFaults(compiler: string, folder: string): Record<string, string> {
  const library = join(folder, "slow-sync.so");
  execFileSync(compiler, ["-shared", "-fPIC", "-x", "c", "-o", library, "-"], { input: source });
  return { LD_PRELOAD: library, SLOW_SYNC_FILE: join(folder, "slow"), HUNG_SYNC_FILE: join(folder, "hung") };
}
