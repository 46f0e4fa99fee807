import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import type { TestContext } from "vitest";
import { findBrokenLinks } from "../../tools/checks/links.ts";
import { run } from "../../tools/run.ts";
import { installMs } from "../support/installations.ts";
import { requireNetworkNamespace, requireProgram } from "../support/programs.ts";
import { systemPath } from "./guide.ts";

/** An installation of `quorate` and `quorate-etcd`. */
export interface Installation {
  /** The directories to put first in PATH. */
  readonly binaries: readonly string[];
  /** The command that starts the programs' Node.js. */
  readonly node: string;
  /** The directories of the installed packages, as the programs see them. */
  readonly packages: readonly string[];
  /** Shell commands to run first, in a private mount namespace. */
  readonly mounts?: string;
}

/** Loads every lazily loaded module of an installation, and runs every subcommand. */
export async function checkInstallation(test: TestContext, installation: Installation): Promise<void> {
  const { binaries, node, packages, mounts = "" } = installation;
  const namespaces = [...requireNetworkNamespace(test), "--mount"];
  const tools = ["etcd", "etcdctl", "ip"].map((name) => dirname(requireProgram(test, name)));
  const { path: cwd, remove } = createTempDirectory("commands");
  test.onTestFinished(remove);
  // pnpm's launchers set NODE_PATH, through which `require` would find a missing package in this workspace.
  const env = { PATH: [...binaries, ...systemPath, ...tools].join(delimiter), NODE_PATH: "", PROGRAM_NODE: node };

  async function runIsolated(...command: readonly string[]): Promise<string> {
    const args = [...namespaces, "bash", "-ec", `ip link set lo up\n${mounts}\nexec "$@"`, "bash", ...command];
    const { code, stdout, output } = await run("unshare", args, { cwd, env, deadlineMs: installMs });
    test.expect(code, output).toBe(0);
    return stdout;
  }

  copyFileSync(join(import.meta.dirname, "load-modules.ts"), join(cwd, "load-modules.mts"));
  const loaded = await runIsolated(node, "--experimental-import-meta-resolve", "load-modules.mts", ...packages);
  // One module for each kind of call, so that a change in the build's output cannot empty the search.
  const samples = ["./traces.js", "./cli/heap.js", "@peculiar/x509", "amaro", "classic-level"];
  test.expect(loaded.split("\n")).toEqual(test.expect.arrayContaining(samples));
  await runIsolated("bash", join(import.meta.dirname, "every-command.sh"));
}

/**
 * Provides the programs of an image's build context as a container with a read-only root runs them. They see only the
 * image's files, and can write only to `/dev` and to the working directory, which is mounted at `/data`.
 */
export function installImage(context: string): Installation {
  const [image, binaries] = [join(context, "root"), join(context, "bin")];
  mkdirSync(binaries, { recursive: true });
  for (const name of ["quorate", "quorate-etcd", "node"]) {
    const script = `#!/bin/sh
      unset TMPDIR TMP TEMP
      unshare=$(command -v unshare)
      HOME=/ PATH=/usr/local/bin exec "$unshare" --root='${image}' --wd=/data ${name} "$@"`;
    writeFileSync(join(binaries, name), script, { mode: 0o755 });
  }
  const mounts = `(
    image='${image}'
    mkdir -p "$image"/{data,dev,proc}
    mount --bind --read-only "$image" "$image"
    mount --bind . "$image/data"
    mount --rbind /proc "$image/proc"
    mount --types tmpfs --options size=64m tmpfs "$image/dev"
    mkdir "$image/dev/shm"
    for device in /dev/{null,urandom}; do touch "$image$device"; mount --bind $device "$image$device"; done
  )`;
  return { binaries: [binaries], node: "node", packages: ["/opt/quorate"], mounts };
}

/** The links that lead nowhere in the pages of an installation that match a pattern. Throws if none matches. */
export function findDeadLinks(folder: string, pattern: string): readonly string[] {
  const pages = globSync(pattern, { cwd: folder });
  if (pages.length === 0) throw new Error(`${folder} has no ${pattern}`);
  const read = (path: string): string | undefined =>
    statSync(join(folder, path), { throwIfNoEntry: false })?.isFile()
      ? readFileSync(join(folder, path), "utf8")
      : undefined;
  return pages.flatMap((page) => findBrokenLinks(page, { exists: (path) => existsSync(join(folder, path)), read }));
}
