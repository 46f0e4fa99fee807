import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { prepareImageContext } from "./image.ts";
import { detachPackage } from "./links.ts";
import { packAll } from "./pack.ts";
import { extractPackage, unpackProgram } from "./program.ts";
import { captureOutput, run } from "../run.ts";
import { type Manifest, publishedPackages, root } from "../workspace.ts";

// `npm run pack [-- FOLDER]`: packs every published package into a tarball that needs no registry for the others. It names
// those that it depends on as files beside it, so that packages which are installed together share one copy of each.
//
// "The program", `quorate.tgz`, is `@quorate/node` with `@quorate/etcd` and their workspace dependencies bundled, so that
// one file has both commands.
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
  const origins = new Map(publishedPackages().map(({ path, manifest }) => [manifest.name, path]));
  console.error(`packing ${origins.size} packages`);
  for (const tarball of await packAll(work)) {
    const folder = join(work, basename(tarball, ".tgz"));
    const manifest = await extractPackage(tarball, folder);
    detachPackage(folder, origins.get(manifest.name) ?? ".");
    packages.set(manifest.name, { folder, manifest });
  }
  mkdirSync(target, { recursive: true });
  for (const one of packages.values()) console.log(await packWithSiblings(one, packages));
  cpSync(join(import.meta.dirname, "pnpmfile.cjs"), join(target, "pnpmfile.cjs"));
  const program = await packProgram(packages);
  console.log(program);
  if (values.branch !== undefined) console.log(await commitProgram(program, values.branch));
  if (values.program === true) {
    console.error("collecting the program's dependencies");
    rmSync(join(target, "program"), { recursive: true, force: true });
    await unpackProgram(program, join(target, "program"));
  }
  if (values.image === true) {
    console.error("collecting the files of the image");
    const context = join(target, "image");
    rmSync(context, { recursive: true, force: true });
    await prepareImageContext(program, context);
    console.log(`docker build --tag quorate ${context}`);
  }
} finally {
  rmSync(work, { recursive: true });
}

function fileNameOf(name: string): string {
  return `${name.replace("@", "").replace("/", "-")}.tgz`;
}

/** npm resolves a `file:` dependency of a tarball from that tarball's folder. pnpm needs `pnpmfile.cjs` to do so. */
async function packWithSiblings(
  { folder, manifest }: Unpacked,
  packages: ReadonlyMap<string, Unpacked>,
): Promise<string> {
  const dependencies = Object.entries(manifest.dependencies ?? {}).map(
    ([name, range]) => [name, packages.has(name) ? `file:${fileNameOf(name)}` : range] as const,
  );
  const staging = mkdtempSync(join(work, "linked-"));
  cpSync(folder, join(staging, "package"), { recursive: true });
  return await archive(
    staging,
    { ...manifest, dependencies: Object.fromEntries(dependencies) },
    fileNameOf(manifest.name),
  );
}

/** Writes the folder `package` in `staging` to a tarball in the target folder, with this manifest. */
async function archive(staging: string, manifest: object, file: string): Promise<string> {
  // Remove the scripts, or npm would rebuild the package when installing it from a Git repository.
  writeFileSync(join(staging, "package/package.json"), `${JSON.stringify({ ...manifest, scripts: {} }, null, 2)}\n`);
  await captureOutput("tar", ["-czf", join(target, file), "-C", staging, "package"]);
  return join(target, file);
}

function packProgram(packages: ReadonlyMap<string, Unpacked>): Promise<string> {
  const { folder, manifest } = packages.get("@quorate/node") as Unpacked;
  const dependencies = { ...manifest.dependencies, "@quorate/etcd": manifest.version };
  const bin = { quorate: "./dist/main.js", "quorate-etcd": "./node_modules/@quorate/etcd/dist/main.js" };
  const program = { folder, manifest: { ...manifest, dependencies, bin } };
  return packSelfContained(program, new Map([...packages, [manifest.name, program]]));
}

async function packSelfContained({ manifest }: Unpacked, packages: ReadonlyMap<string, Unpacked>): Promise<string> {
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
  return await archive(staging, { ...manifest, dependencies, bundleDependencies }, "quorate.tgz");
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
