import { copyFileSync, globSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Example, readExamples, runExample } from "../../tools/checks/examples.ts";
import { extractPackage } from "../../tools/pack/program.ts";
import { run, runPnpm } from "../../tools/run.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { checkInstallation, findDeadLinks, installImage } from "./installation.ts";

// Tests the output of `npm run pack`, installed without anything else from this repository.

const folder = mkdtempSync(join(tmpdir(), "quorate-packed-"));
const branch = `packed-by-test-${process.pid}`;
const tarballPath = (name: string): string => join(folder, "packed", `quorate-${name}.tgz`);

/** Creates an empty project. */
function createProject(): string {
  const path = mkdtempSync(join(folder, "project-"));
  writeFileSync(join(path, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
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

/** Installs tarballs into a project of their own, with an empty home directory, and returns its `node_modules`. */
async function install(...tarballs: readonly string[]): Promise<string> {
  const [cwd, home] = [createProject(), mkdtempSync(join(folder, "home-"))];
  // Reuse the existing npm cache to avoid downloading packages again.
  const cache = await run("npm", ["config", "get", "cache"], { deadlineMs: hangMs });
  const args = ["install", "--prefer-offline", "--cache", cache.stdout.trim(), ...tarballs];
  const installed = await run("npm", args, { cwd, env: { HOME: home }, deadlineMs: installMs });
  expect(installed.code, installed.output).toBe(0);
  return join(cwd, "node_modules");
}

it("every subcommand and lazily loaded module works when npm installs each program from its tarball", async (test) => {
  const [server, gateway] = await Promise.all([install(tarballPath("node")), install(tarballPath("etcd"))]);
  await checkInstallation(test, {
    binaries: [join(server, ".bin"), join(gateway, ".bin"), dirname(process.execPath)],
    node: process.execPath,
    // The visualizer's modules are for a browser.
    packages: [...globSync(join(server, "@quorate/!(visualizer)")), join(gateway, "@quorate/etcd")],
  });
});

it("every subcommand and lazily loaded module works in the image, with a read-only root", (test) =>
  checkInstallation(test, installImage(join(folder, "packed/image"))));

it("no page in a tarball has a dead link", async () => {
  const tarballs = globSync(join(folder, "packed/*.tgz"));
  expect(tarballs).toContain(tarballPath("client"));
  for (const tarball of tarballs) {
    const unpacked = join(createProject(), "node_modules/@quorate/alone");
    await extractPackage(tarball, unpacked);
    expect(findDeadLinks(unpacked, "**/*.md"), tarball).toEqual([]);
  }
});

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

/** The names of the installed copies of quorate's packages, sorted. */
function copiesIn(modules: string): readonly string[] {
  const manifests = globSync(["@quorate/*/package.json", "**/node_modules/@quorate/*/package.json"], { cwd: modules });
  return manifests.map((manifest) => basename(dirname(manifest))).toSorted();
}

async function expectStoreExampleToRun(modules: string): Promise<void> {
  const [example] = readExamples("packages/store-level") as readonly [Example];
  const result = await runExample(example, {
    cwd: dirname(modules),
    binaries: join(modules, ".bin"),
    nodeArguments: [],
  });
  expect(result).toMatchObject({ code: 0, stdout: "batch 1: hello\n" });
}

it("the LevelDB store installs without the replica, and runs its README's example", async () => {
  const modules = await install(tarballPath("store-level"));
  expect(copiesIn(modules)).toEqual(["primitives", "store-level", "synod", "varint"]);
  await expectStoreExampleToRun(modules);
});

it("tarballs that npm installs together share one copy of each package", async () => {
  const modules = await install(
    ...["membership", "replica", "store-level", "transport-grpc", "client"].map(tarballPath),
  );
  const copies = copiesIn(modules);
  expect(copies).toContain("synod");
  expect(copies).toEqual([...new Set(copies)]);
});

it("tarballs that pnpm installs together share one copy of each package", async () => {
  const cwd = createProject();
  for (const args of [
    ["config", "set", "--location", "project", "pnpmfile", join(folder, "packed/pnpmfile.cjs")],
    ["add", "--prefer-offline", "--ignore-scripts", ...["store-level", "replica", "synod"].map(tarballPath)],
  ]) {
    const { code, output } = await runPnpm(args, { cwd, deadlineMs: installMs });
    expect(code, output).toBe(0);
  }
  const copies = globSync("node_modules/.pnpm/@quorate+*", { cwd }).map(
    (path) => /@quorate\+([a-z-]+)/.exec(path)?.[1],
  );
  expect(copies.map(String).toSorted()).toEqual([
    "membership",
    "primitives",
    "replica",
    "store-level",
    "synod",
    "varint",
  ]);
  await expectStoreExampleToRun(join(cwd, "node_modules"));
});

it("the program's tarball installs both commands without the other tarballs", async () => {
  const copy = join(createProject(), "quorate.tgz");
  copyFileSync(join(folder, "packed/quorate.tgz"), copy);
  const modules = await install(copy);
  for (const name of ["quorate", "quorate-etcd"]) {
    const { code, output } = await run(process.execPath, [join(modules, ".bin", name), "--version"], {
      deadlineMs: hangMs,
    });
    expect(code, output).toBe(0);
  }
});
