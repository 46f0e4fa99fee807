import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { prepareImageContext } from "./image.ts";
import { packAll } from "./pack.ts";
import { extractPackage, unpackProgram } from "./program.ts";
import { captureOutput, run } from "../run.ts";
import { type Manifest, root } from "../workspace.ts";

// `npm run pack [-- FOLDER]`: packs every published package into a self-contained tarball. Each bundles the workspace
// packages that it depends on, so any package manager can install it without a registry that has them.
//
// "The program" is `@quorate/node` with `@quorate/etcd` bundled, so that one installation has both commands.
// `--branch NAME` also commits the program to a branch of this clone, from whose URL npm can install it.
// `--program` also unpacks the program with all its dependencies into `program`, next to the tarballs.
// `--image` also prepares the build context of the container image in `image`, next to the tarballs.

/** An unpacked tarball of `pnpm pack`, whose manifest has real versions in place of `workspace:*` and `catalog:`. */
interface Unpacked {
  readonly folder: string;
  readonly manifest: Manifest;
}

const options = { branch: { type: "string" }, image: { type: "boolean" }, program: { type: "boolean" } } as const;
const { values, positionals } = parseArgs({ allowPositionals: true, options });
const target = resolve(positionals[0] ?? join(root, "packed"));
const work = mkdtempSync(join(tmpdir(), "quorate-pack-"));
try {
  const packages = new Map<string, Unpacked>();
  for (const tarball of await packAll(work)) {
    const folder = join(work, basename(tarball, ".tgz"));
    const manifest = await extractPackage(tarball, folder);
    packages.set(manifest.name, { folder, manifest });
  }
  mkdirSync(target, { recursive: true });
  for (const one of packages.values()) console.log(await packSelfContained(one, packages, target));
  const program = await packProgram(packages);
  if (values.branch !== undefined) console.log(await commitProgram(program, values.branch));
  if (values.program === true) {
    console.error("collecting the program's dependencies");
    rmSync(join(target, "program"), { recursive: true, force: true });
    await unpackProgram(program, join(target, "program"));
  }
  if (values.image === true) {
    const context = join(target, "image");
    rmSync(context, { recursive: true, force: true });
    await prepareImageContext(program, context);
    console.log(`docker build --tag quorate ${context}`);
  }
} finally {
  rmSync(work, { recursive: true });
}

function packProgram(packages: ReadonlyMap<string, Unpacked>): Promise<string> {
  const { folder, manifest } = packages.get("@quorate/node") as Unpacked;
  const dependencies = { ...manifest.dependencies, "@quorate/etcd": manifest.version };
  const bin = { quorate: "./dist/main.js", "quorate-etcd": "./node_modules/@quorate/etcd/dist/main.js" };
  const program = { folder, manifest: { ...manifest, dependencies, bin } };
  return packSelfContained(program, new Map([...packages, [manifest.name, program]]), work);
}

async function packSelfContained(
  { manifest }: Unpacked,
  packages: ReadonlyMap<string, Unpacked>,
  folder: string,
): Promise<string> {
  const needed = withDependencies(manifest.name, packages);
  const staging = mkdtempSync(join(work, "whole-"));
  for (const [name, one] of needed) {
    const destination = join(staging, name === manifest.name ? "package" : join("package/node_modules", name));
    cpSync(one.folder, destination, { recursive: true });
    // npm treats the dependencies of a bundled package as bundled too, and does not install their executables.
    writeFileSync(join(destination, "package.json"), JSON.stringify({ ...one.manifest, dependencies: {} }));
  }
  // Some package managers do not inspect bundled packages, so their external dependencies are listed here.
  const dependencies = Object.assign({}, ...[...needed.values()].map((one) => one.manifest.dependencies));
  // In the program, a bundled package depends on the one that contains it.
  delete dependencies[manifest.name];
  const bundleDependencies = [...needed.keys()].filter((name) => name !== manifest.name);
  // Remove the scripts, or npm would rebuild the package when installing it from a Git repository.
  const whole = { ...manifest, scripts: {}, dependencies, bundleDependencies };
  writeFileSync(join(staging, "package/package.json"), `${JSON.stringify(whole, null, 2)}\n`);
  const tarball = join(folder, `${manifest.name.replace("@", "").replace("/", "-")}.tgz`);
  await captureOutput("tar", ["-czf", tarball, "-C", staging, "package"]);
  return tarball;
}

/** Commits the contents of the program's tarball on top of the branch. Returns the command that installs it. */
async function commitProgram(tarball: string, branch: string): Promise<string> {
  const folder = join(work, "program");
  await extractPackage(tarball, folder);
  // A separate index leaves this clone's working tree and staged changes untouched.
  const [name, email] = ["quorate", "quorate@localhost"];
  // The commit is generated, so it must not require a configured Git identity.
  const who = { GIT_AUTHOR_NAME: name, GIT_AUTHOR_EMAIL: email, GIT_COMMITTER_NAME: name, GIT_COMMITTER_EMAIL: email };
  const env = { ...who, GIT_INDEX_FILE: join(work, "index") };
  const git = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, output } = await run("git", ["-C", root, ...args], { env, deadlineMs: 60_000 });
    if (code !== 0) throw new Error(`git ${args.join(" ")} exited with code ${code}:\n${output}`);
    return stdout.trim();
  };
  const ref = `refs/heads/${branch}`;
  const before = await git("for-each-ref", "--format=%(objectname)", ref);
  await git("--work-tree", folder, "add", "--all", "--force", folder);
  const tree = await git("write-tree");
  const source = await git("rev-parse", "HEAD");
  const parents = before === "" ? [] : ["-p", before];
  const commit = await git("commit-tree", tree, ...parents, "-m", `quorate, built from ${source}`);
  await git("update-ref", ref, commit, before);
  return `npm install --global "git+file://${root}#${branch}"`;
}

/** The package and its transitive workspace dependencies. */
function withDependencies(name: string, packages: ReadonlyMap<string, Unpacked>): ReadonlyMap<string, Unpacked> {
  const needed = new Map<string, Unpacked>();
  const add = (next: string): void => {
    const found = packages.get(next);
    if (found === undefined || needed.has(next)) return;
    needed.set(next, found);
    for (const dependency of Object.keys(found.manifest.dependencies ?? {})) add(dependency);
  };
  add(name);
  return needed;
}
