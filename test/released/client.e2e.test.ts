import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { unpack } from "./support/archive.ts";
import { install } from "./support/fixture.ts";
import { dataArchivePath, previousRelease, timeoutFlags } from "./support/release.ts";

const program = "every-operation.ts";

it("every operation of the previous release's client works with current nodes", async () => {
  const { project } = await install(previousRelease);
  copyFileSync(join(import.meta.dirname, "support", program), join(project, program));
  // The state machine file was also written for that release.
  await unpack(dataArchivePath(previousRelease), project, ["./tally.ts"]);
  await withEmptyCluster({ flags: [...timeoutFlags, "--machines", join(project, "tally.ts")] }, async (cluster) => {
    const bootstrapFlags = { n1: "--form", n2: "--standby", n3: "--standby" };
    const nodes = await Promise.all(Object.entries(bootstrapFlags).map(([name, flag]) => cluster.start(name, [flag])));
    const urls = nodes.map(({ info }) => info.grpcUrl);
    const ended = await run(process.execPath, [program, ...urls], { cwd: project, deadlineMs: hangMs });
    expect(ended.output).toBe("all is well\n");
  });
});
