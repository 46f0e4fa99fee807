import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";

/** Ignores SIGTERM, in a session of its own. */
const stubborn = `setsid sh -c 'trap "" TERM; echo $$ > "$0"; exec sleep 600' "$0" & wait`;

function isRunning(pidFile: string): boolean {
  const stat = `/proc/${readFileSync(pidFile, "utf8").trim()}/stat`;
  return existsSync(stat) && !readFileSync(stat, "utf8").includes(") Z ");
}

it.each([
  { fault: "its node stops responding", flags: [] },
  { fault: "its node stops responding", flags: ["--foreground"] },
  { fault: "it is suspended", flags: [] },
])("the job of `quorate lock` is dead before the next one starts if $fault ($flags)", async ({ fault, flags }) => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const lock = (node: string, ...words: readonly string[]) => {
      const options = ["--ttl=3s", "--no-discovery", `--endpoints=${cluster.endpoints(node)[0]}`];
      return cluster.adopt(spawnProcess(process.execPath, [resolveCliScript(), "lock", "job", ...options, ...words]));
    };
    const pidFile = join(cluster.directory, "job.pid");
    const first = lock("n1", ...flags, "--", "sh", "-c", stubborn, pidFile);
    await eventually(() => expect(readFileSync(pidFile, "utf8")).toMatch(/\n$/));
    const second = lock("n2", "--", "echo", "started");
    const paused = fault === "it is suspended" ? first : cluster.node("n1");
    process.kill(paused.pid as number, "SIGSTOP");
    await second.waitFor(/started/);
    const overlaps = isRunning(pidFile);
    if (paused !== first) expect(await first.waitForExit(1_000)).toMatchObject({ code: 6 });
    process.kill(paused.pid as number, "SIGCONT");
    expect([overlaps, (await first.waitForExit()).code]).toEqual([false, 6]);
  });
});
