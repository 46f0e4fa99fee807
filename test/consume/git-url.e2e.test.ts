import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { readManual } from "../docs/pages.ts";
import { runPage } from "../docs/run-pages.ts";
import { isExecuted } from "../docs/steps.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { buildCache, documentedCommands, systemPath } from "./guide.ts";
import { checkInstallation, findDeadLinks } from "./installation.ts";

// Installs the last commit of this clone from its git URL.

const folder = mkdtempSync(join(tmpdir(), "quorate-git-url-"));

afterAll(() => removeInstallations(folder));

const install = documentedCommands("git+file");

describe.each([
  ["into a project", install.replace(" --global", ""), "node_modules/.bin", "node_modules", buildCache],
  ["globally", install, "global/bin", "global/lib/node_modules", {}],
])("installed %s with the documented commands", (name, commands, bin, modules, cache) => {
  const cwd = join(folder, name);
  const binaries = join(cwd, bin);
  const env = { PATH: [binaries, ...systemPath].join(delimiter), NODE_PATH: "" };

  beforeAll(async () => {
    mkdirSync(join(cwd, "global/lib"), { recursive: true });
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
    const settings = { ...cache, npm_config_prefer_offline: "true", npm_config_prefix: join(cwd, "global") };
    const installed = await run("bash", ["-ec", commands], {
      cwd,
      env: { ...env, ...settings },
      deadlineMs: installMs,
    });
    expect(installed.code, installed.output).toBe(0);
  });

  it("every subcommand and lazily loaded module works", (test) => {
    const program = join(cwd, modules, "quorate/packed/program");
    return checkInstallation(test, { binaries: [binaries], node: "node", packages: [program] });
  });

  it("no README has a dead link", () => {
    const pages = "{.,packed/program,packed/program/node_modules/@quorate/*}/README.md";
    expect(findDeadLinks(join(cwd, modules, "quorate"), pages)).toEqual([]);
  });

  it("a project can add the client without another build", async () => {
    const project = mkdtempSync(join(folder, "project-"));
    const script = `npm init --yes
      npm install --prefer-offline '${join(cwd, modules)}/quorate/packed/quorate-client.tgz'
      node --print 'typeof require("@quorate/client").connect'`;
    const { stdout, output } = await run("bash", ["-ec", script], { cwd: project, env, deadlineMs: installMs });
    expect(stdout, output).toMatch(/^function$/m);
  });

  it("the deployment guide works, with TLS and authentication", (test) => {
    const page = readManual().find(({ path }) => path === "docs/operations/deployment.md")!;
    expect(page.steps.find(isExecuted)?.code).toContain("quorate cert");
    return runPage(test, page, { folder, env });
  });
});
