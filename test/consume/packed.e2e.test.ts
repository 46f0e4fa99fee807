import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run, runPnpm } from "../../tools/run.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { checkInstallation, installImage } from "./installation.ts";

// Tests the output of `npm run pack`, installed without anything else from this repository.

const folder = mkdtempSync(join(tmpdir(), "quorate-packed-"));
const branch = `packed-by-test-${process.pid}`;
const tarballPath = (name: string): string => join(folder, "packed", `quorate-${name}.tgz`);

/** Creates an empty project. */
function createProject(name: string): string {
  const path = join(folder, name);
  mkdirSync(path);
  writeFileSync(join(path, "package.json"), JSON.stringify({ name, private: true, type: "module" }));
  return path;
}

beforeAll(async () => {
  const pack = ["tools/pack/whole.ts", join(folder, "packed"), "--branch", branch, "--image"];
  const made = await run(process.execPath, pack, { deadlineMs: installMs });
  expect(made.code, made.output).toBe(0);
});

afterAll(async () => {
  await git("branch", "--delete", "--force", branch);
  removeInstallations(folder);
});

async function git(...args: readonly string[]): Promise<string> {
  const { code, stdout, output } = await run("git", args, { deadlineMs: hangMs });
  expect(code, output).toBe(0);
  return stdout;
}

/** Installs one tarball into a project of its own, with an empty home directory, and returns its `node_modules`. */
async function installAlone(name: string): Promise<string> {
  const [cwd, home] = [createProject(`with-${name}`), mkdtempSync(join(folder, "home-"))];
  // Reuse the existing npm cache to avoid downloading packages again.
  const cache = await run("npm", ["config", "get", "cache"], { deadlineMs: hangMs });
  const args = ["install", "--prefer-offline", "--cache", cache.stdout.trim(), tarballPath(name)];
  const installed = await run("npm", args, { cwd, env: { HOME: home }, deadlineMs: installMs });
  expect(installed.code, installed.output).toBe(0);
  return join(cwd, "node_modules");
}

it("every subcommand and lazily loaded module works when npm installs each program from its tarball", async (test) => {
  const [server, gateway] = await Promise.all([installAlone("node"), installAlone("etcd")]);
  await checkInstallation(test, {
    binaries: [join(server, ".bin"), join(gateway, ".bin"), dirname(process.execPath)],
    node: process.execPath,
    packages: [join(server, "@quorate/node"), join(gateway, "@quorate/etcd")],
  });
});

it("every subcommand and lazily loaded module works in the image, with a read-only root", (test) =>
  checkInstallation(test, installImage(join(folder, "packed/image"))));

it("npm run pack commits the built program to an installable branch, with its unpublished dependencies bundled", async () => {
  const manifest = JSON.parse(await git("show", `${branch}:package.json`)) as {
    readonly bin: Readonly<Record<string, string>>;
    readonly scripts: object;
    readonly dependencies: Readonly<Record<string, string>>;
    readonly bundleDependencies: readonly string[];
  };
  const files = new Set((await git("ls-tree", "-r", "--name-only", branch)).split("\n"));
  for (const name of ["quorate", "quorate-etcd"]) expect(files).toContain(manifest.bin[name]?.replace("./", ""));
  expect(manifest.scripts).toEqual({});
  for (const [name, range] of Object.entries(manifest.dependencies)) {
    if (manifest.bundleDependencies.includes(name)) expect(files).toContain(`node_modules/${name}/package.json`);
    else expect(range).toMatch(/^[~^]?\d/);
  }
});

it("pnpm installs a library from a single tarball", async () => {
  const cwd = createProject("with-pnpm");
  const installed = await runPnpm(["add", "--prefer-offline", "--ignore-scripts", tarballPath("store-level")], {
    cwd,
    deadlineMs: installMs,
  });
  expect(installed.code, installed.output).toBe(0);
  const code = `import { openLevelStore } from "@quorate/store-level"; console.log(typeof openLevelStore);`;
  const result = await run(process.execPath, ["--input-type=module", "--eval", code], { cwd, deadlineMs: hangMs });
  expect(result.output).toBe("function\n");
});
