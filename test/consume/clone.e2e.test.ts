import { mkdtempSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { buildCache, documentedCommands, systemPath } from "./guide.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-clone-"));

afterAll(() => removeInstallations(folder));

it("the documented commands build the tarballs in a fresh clone", async () => {
  const script = `git clone "${pathToFileURL(root).href}" quorate\ncd quorate\n${documentedCommands("npm run pack")}`;
  const env = { PATH: systemPath.join(delimiter), ...buildCache };
  const { code, output } = await run("bash", ["-ec", script], { cwd: folder, env, deadlineMs: installMs });
  expect(code, output).toBe(0);
  expect(readdirSync(join(folder, "quorate/packed"))).toEqual(
    expect.arrayContaining(["quorate-client.tgz", "quorate-node.tgz"]),
  );
});
