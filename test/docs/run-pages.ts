import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { type TestContext, afterAll, beforeAll } from "vitest";
import { packAll } from "../../tools/pack/pack.ts";
import { run } from "../../tools/run.ts";
import { catalogVersion, root } from "../../tools/workspace.ts";
import { requireNetworkNamespace, requireProgram } from "../support/programs.ts";
import { removeInstallations } from "../support/installations.ts";
import type { Page } from "./pages.ts";
import { stepMarker, buildScript } from "./script.ts";
import { type Step, isExecuted } from "./steps.ts";

// Follows every page as a reader would: installs the packed tarballs, then runs the blocks in order in one Bash session.
// The session has its own network namespace, in which 10.0.0.0/24 is local, so examples keep their addresses and ports.

const folder = join(tmpdir(), `quorate-docs-${randomUUID()}`);
const clone = join(folder, "clone");
/** A project with every package. Pages without installation commands run in its subdirectories. */
const shared = join(folder, "shared");
/** An installation or a page is a sequence of many steps. */
const deadlineMs = 4 * hangMs;

const npmSettings = { npm_config_prefer_offline: "true", npm_config_audit: "false", npm_config_fund: "false" };

async function runOrThrow(command: string, args: readonly string[], cwd: string): Promise<void> {
  const { code, output } = await run(command, args, { cwd, env: npmSettings, deadlineMs });
  if (code !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${code}:\n${output}`);
}

async function installPackages(): Promise<void> {
  mkdirSync(clone, { recursive: true });
  for (const name of ["examples", "protos"]) symlinkSync(join(root, name), join(clone, name));
  mkdirSync(shared);
  writeFileSync(join(shared, "package.json"), "{}");
  const tarballs = await packAll(shared);
  const others = ["xstate", "zod"].map((name) => `${name}@${catalogVersion(name)}`);
  await runOrThrow("npm", ["install", ...tarballs, ...others], shared);
}

/** Registers the setup for the pages that do, or do not, install packages, and returns them. */
export function usePages(pages: readonly Page[], { installing }: { readonly installing: boolean }): readonly Page[] {
  beforeAll(installPackages);
  if (installing) beforeAll(() => runOrThrow(process.execPath, ["tools/pack/whole.ts", join(clone, "packed")], root));
  afterAll(() => removeInstallations(folder));
  return pages.filter(
    ({ steps }) => steps.some(isExecuted) && steps.some(({ action }) => action === "install") === installing,
  );
}

/** Runs the steps of a page, and checks their output. `own` replaces the installation of {@link usePages}. */
export async function runPage(
  test: TestContext,
  page: Page,
  own?: { readonly folder: string; readonly env: NodeJS.ProcessEnv },
): Promise<void> {
  const namespace = requireNetworkNamespace(test);
  const { setup, programs } = page;
  const steps = page.steps.filter(isExecuted);
  const ip = requireProgram(test, "ip");
  const tools = programs.map((name) => dirname(requireProgram(test, name))).toReversed();
  const installs = steps.filter(({ action }) => action === "install");
  // Outside the shared project, a page can import only what it tells the reader to install.
  const cwd = mkdtempSync(join(own?.folder ?? (installs.length === 0 ? shared : folder), "page-"));
  const binaries = [cwd, shared].map((project) => join(project, "node_modules/.bin"));
  const env = {
    ...npmSettings,
    npm_config_prefix: join(cwd, "global"),
    PATH: [dirname(process.execPath), ...binaries, ...tools, process.env["PATH"]].join(delimiter),
    TMPDIR: cwd,
    CLONE: clone,
    SHARED: shared,
    REPOSITORY: root,
    ...own?.env,
  };

  async function runSteps(launcher: readonly string[], first: string, selected: readonly Step[]): Promise<void> {
    const script = `${cwd}.sh`;
    writeFileSync(script, buildScript(first, selected, cwd));
    const { stdout, output } = await run("env", [...launcher, "bash", script], { cwd, env, deadlineMs });
    // Check for the end marker instead of the exit code, which an example's EXIT trap can change.
    test.expect(stdout.includes(stepMarker("end")), `the step after the last ### failed:\n${output}`).toBe(true);
    for (const { place, prints, output: stated } of selected) {
      const printed = stdout.split(stepMarker(place))[1]?.split("\n### ")[0];
      if (prints !== undefined) test.expect(printed, place).toMatch(prints);
      else if (stated !== undefined) test.expect(printed?.trim(), place).toBe(stated.trim());
    }
  }

  // An installation takes seconds, so only those in the manual and the examples run as written. A README reuses the
  // shared project's installation.
  const npm = /^(docs|examples)\//.test(page.path) ? "" : `npm() { install_from_shared "$@"; }`;
  if (installs.length > 0) await runSteps([], `echo {} >package.json\n${npm}`, installs);
  const network = `${ip} link set lo up; ${ip} address add 10.0.0.1/24 dev lo`;
  const others = steps.filter((step) => !installs.includes(step));
  await runSteps(["unshare", ...namespace], `${network}\n${setup}`, others);
}
