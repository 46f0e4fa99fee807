import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { expect, it } from "vitest";
import { readOptions } from "../../apps/node/src/start/settings/options.ts";
import { mergeFlagSources } from "../../apps/node/src/start/settings/sources.ts";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { ensureDebianPrograms } from "./support/programs.ts";
import { findReadmeBlock } from "./support/readme.ts";

it("systemd-analyze accepts every directive of the unit and rates its exposure as low", async () => {
  await ensureDebianPrograms(["systemd-analyze"], ["systemd"]);
  const folder = mkdtempSync(join(tmpdir(), "quorate-unit-"));
  try {
    const unit = join(folder, "quorate.service");
    const text = readFileSync(join(root, "deploy/quorate.service"), "utf8");
    // The program need not be installed here.
    writeFileSync(unit, text.replace("ExecStart=quorate ", `ExecStart=${process.execPath} `));
    // systemd-analyze prints unknown directives but still exits with 0, so the output must be empty.
    expect(await run("systemd-analyze", ["verify", unit], { deadlineMs: 60_000 })).toMatchObject({
      code: 0,
      output: "",
    });
    const exposed = ["security", "--offline=yes", "--threshold=20", unit];
    const { code, output } = await run("systemd-analyze", exposed, { deadlineMs: 60_000 });
    expect(code, output).toBe(0);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("the node parses the README's environment file", () => {
  const settings = parseEnv(findReadmeBlock("sh", "QUORATE_NAME"));
  expect(readOptions(mergeFlagSources({}, settings))).toMatchObject({
    name: "n1",
    bootstrapMode: { kind: "initial-cluster", members: [{ node: "n1" }, { node: "n2" }, { node: "n3" }] },
  });
});
