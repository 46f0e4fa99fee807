import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { layOutImage } from "./image.ts";
import { packAll } from "./pack.ts";
import { layOutProgram } from "./program.ts";
import { outputOf, run } from "../run.ts";
import { type Manifest, root } from "../workspace.ts";

// Packs every published package into a tarball that installs by itself, with any package manager and without a registry
// that has the others: those of this repository that it needs lie in it. `npm run pack [-- FOLDER]`
// With `--branch NAME` the program is also committed to a branch of this clone, from whose URL npm installs it.
// With `--program` the folder `program` beside the tarballs gets `@quorate/node` with all its dependencies.
// With `--image` what a container image is built from is laid out in the folder `image` beside the tarballs.

/** What was packed as it would be published: its folder and its manifest, whose versions are real ones. */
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
    mkdirSync(folder);
    await outputOf("tar", ["-xzf", tarball, "-C", folder, "--strip-components=1"]);
    const manifest: Manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    packages.set(manifest.name, { folder, manifest });
  }
  mkdirSync(target, { recursive: true });
  for (const one of packages.values()) console.log(await packWhole(one, packages));
  if (values.branch !== undefined) console.log(await commitProgram(values.branch));
  if (values.program === true) {
    rmSync(join(target, "program"), { recursive: true, force: true });
    await layOutProgram(join(target, "quorate-node.tgz"), join(target, "program"));
  }
  if (values.image === true) {
    const context = join(target, "image");
    rmSync(context, { recursive: true, force: true });
    await layOutImage(join(target, "quorate-node.tgz"), context);
    console.log(`docker build --tag quorate ${context}`);
  }
} finally {
  rmSync(work, { recursive: true });
}

async function packWhole({ manifest }: Unpacked, packages: ReadonlyMap<string, Unpacked>): Promise<string> {
  const needed = withNeeded(manifest.name, packages);
  const staging = mkdtempSync(join(work, "whole-"));
  for (const [name, one] of needed) {
    const place = join(staging, name === manifest.name ? "package" : join("package/node_modules", name));
    cpSync(one.folder, place, { recursive: true });
    // npm takes what a bundled package depends on for bundled, too, and leaves out its programs.
    writeFileSync(join(place, "package.json"), JSON.stringify({ ...one.manifest, dependencies: {} }));
  }
  // Some package managers do not look into what is bundled, so whatever it needs from elsewhere is named here.
  const dependencies = Object.assign({}, ...[...needed.values()].map((one) => one.manifest.dependencies));
  const bundleDependencies = [...needed.keys()].filter((name) => name !== manifest.name);
  // It is built; npm would build what has a script for it and comes from a repository.
  const whole = { ...manifest, scripts: {}, dependencies, bundleDependencies };
  writeFileSync(join(staging, "package/package.json"), `${JSON.stringify(whole, null, 2)}\n`);
  const tarball = join(target, `${manifest.name.replace("@", "").replace("/", "-")}.tgz`);
  await outputOf("tar", ["-czf", tarball, "-C", staging, "package"]);
  return tarball;
}

/** Makes a commit of what the tarball of the program holds, on top of what the branch has. Returns what npm installs. */
async function commitProgram(branch: string): Promise<string> {
  const folder = join(work, "program");
  mkdirSync(folder);
  await outputOf("tar", ["-xzf", join(target, "quorate-node.tgz"), "-C", folder, "--strip-components=1"]);
  // An index of its own: neither the files of this clone nor what is staged there is touched.
  const [name, email] = ["quorate", "quorate@localhost"];
  // Nobody need have told git who they are: nobody wrote this.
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

/** The package and all of this repository that it stands on. */
function withNeeded(name: string, packages: ReadonlyMap<string, Unpacked>): ReadonlyMap<string, Unpacked> {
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
