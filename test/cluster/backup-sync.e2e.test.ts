import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { quorate, resolveCliScript, runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";

const options = { names: ["n1"], flags: longTimeoutFlags };

it("backup save succeeds where a directory cannot be synced, and reports an unknown outcome if its sync fails", async (context) => {
  const strace = requireProgram(context, "strace");
  await withCluster(options, async (cluster) => {
    const saveWith = async (code: string) => {
      const folder = join(cluster.directory, code);
      const [file, trace] = [join(folder, "backup"), `${folder}.trace`];
      mkdirSync(folder);
      writeFileSync(file, "an earlier backup");
      const fault = ["-f", "-o", trace, "-P", folder, "-e", "trace=fsync", "-e", `inject=fsync:error=${code}`];
      const save = ["backup", "save", file, "--overwrite", "-w", "json", "--endpoints", cluster.endpoints().join()];
      const result = await runCommand(strace, [...fault, process.execPath, resolveCliScript(), ...save]);
      expect(readFileSync(trace, "utf8")).toContain("(INJECTED)");
      expect(readdirSync(folder)).toEqual(["backup"]);
      expect(await quorate(["backup", "inspect", file])).toMatchObject({ code: 0 });
      return { code: result.code, output: result.stdout + result.stderr };
    };
    // CIFS responds with EINVAL.
    expect(await saveWith("EINVAL")).toMatchObject({ code: 0 });
    expect(await saveWith("EIO")).toEqual({ code: 1, output: expect.stringMatching(/NOT_SYNCED.*"unknown"/s) });
  });
});
