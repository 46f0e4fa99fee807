import { globSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { readPages } from "../docs/blocks.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { requireNetworkNamespace, requireProgram } from "../support/programs.ts";
import { buildCache, documentedCommands, systemPath } from "./guide.ts";

// Follows the README and the quick start in a fresh clone, with only Node.js and npm.

const folder = mkdtempSync(join(tmpdir(), "quorate-clone-"));
const [clone, project, prefix] = [join(folder, "quorate"), join(folder, "project"), join(folder, "global")];
const env = {
  PATH: [join(prefix, "bin"), ...systemPath].join(delimiter),
  NODE_PATH: "",
  npm_config_prefix: prefix,
  npm_config_prefer_offline: "true",
};

let installLog = "";

beforeAll(async () => {
  for (const path of [project, join(prefix, "lib")]) mkdirSync(path, { recursive: true });
  const script = [
    `git clone "${pathToFileURL(root).href}" "${clone}"; cd "${clone}"`,
    documentedCommands("npm run pack", "README.md"),
    `cd "${project}"`,
    documentedCommands("quorate-client.tgz", "README.md"),
  ].join("\n");
  const options = { cwd: folder, env: { ...env, ...buildCache }, deadlineMs: installMs };
  const { code, output } = await run("bash", ["-ec", script], options);
  expect(code, output).toBe(0);
  installLog = output;
});

afterAll(() => removeInstallations(folder));

it("the README's commands build once, and show their progress", () => {
  expect(installLog.match(/^ *Tasks: +\d+ successful/gm)).toHaveLength(1);
  expect(installLog).toMatch(/^packing \d+ packages$/m);
});

it("the clone has no copy of Node.js", () => {
  const copies = ["node_modules/.bin/node", "node_modules/.pnpm/*/node_modules/*/bin/node"];
  expect(globSync(copies, { cwd: clone })).toEqual([]);
});

it("the quick start's program stores a key in a node of the installed command", async (test) => {
  const program = readPages()
    .get("docs/getting-started/quick-start.md")
    ?.find(({ language }) => language === "ts");
  writeFileSync(join(project, "hello.mts"), program?.code ?? "");
  const script = `source '${join(root, "test/docs/session.sh")}'
    ${requireProgram(test, "ip")} link set lo up
    quorate-etcd --version
    start_node
    node hello.mts
    quorate get greeting
    stop_all`;
  const args = [...requireNetworkNamespace(test), "bash", "-c", script];
  const { code, stdout, output } = await run("unshare", args, { cwd: project, env, deadlineMs: installMs });
  expect(code, output).toBe(0);
  expect(stdout).toMatch(/^greeting\nbye$/m);
});
