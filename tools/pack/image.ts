import { chmodSync, copyFileSync, cpSync, existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unpackProgram } from "./program.ts";
import { captureOutput } from "../run.ts";
import { root } from "../workspace.ts";

/** The directory of the program and its dependencies in the image. */
const installDirectory = "opt/quorate";

/**
 * Prepares a build context from which any container builder can create the image offline: the packed program, its
 * locked dependencies, Node.js and its shared libraries. Linux only.
 */
export async function prepareImageContext(tarball: string, context: string): Promise<void> {
  if (process.platform !== "linux")
    throw new Error(
      `the container image must be built on Linux because it copies the local Node.js binary, got ${process.platform}`,
    );
  // A distribution's build loads parts of itself from files that `ldd` does not list, or from paths of its own.
  if (
    Object.entries(process.config.variables).some(([name, value]) => name.startsWith("node_shared") && value === true)
  )
    throw new Error(
      `the container image needs a self-contained Node.js, such as that of nodejs.org, got ${process.execPath}`,
    );
  const image = join(context, "root");
  await unpackProgram(tarball, join(image, installDirectory));
  await copyNode(join(image, "usr/local/bin/node"), image);
  cpSync(join(root, "deploy/image"), context, { recursive: true });
  const pod = join(image, "opt/quorate-pod");
  cpSync(join(root, "deploy/src/pod"), pod, { recursive: true, filter: (file) => !file.endsWith(".test.ts") });
  writeFileSync(join(pod, "package.json"), '{"type":"module"}');
  // Set the file modes explicitly, because Git records only the executable bit.
  for (const name of ["quorate", "quorate-etcd", "quorate-pod"]) chmodSync(join(image, "usr/local/bin", name), 0o755);
  mkdirSync(join(context, "volumes/data"), { recursive: true });
  // Writable by group 0, which includes the arbitrary user IDs that some platforms assign.
  chmodSync(join(context, "volumes/data"), 0o770);
  mkdirSync(join(image, "tmp"));
  chmodSync(join(image, "tmp"), 0o1777);
}

/** Copies the running Node.js binary, and its shared libraries to the paths from which it loads them. */
async function copyNode(destination: string, image: string): Promise<void> {
  mkdirSync(dirname(destination), { recursive: true });
  copyFileSync(process.execPath, destination);
  const libraries = await captureOutput("ldd", [process.execPath]);
  const paths = [...libraries.matchAll(/(?:=> |^\s*)(\/\S+) \(0x/gm)].map(([, path = ""]) => path);
  // Older C libraries load their DNS resolver modules at run time, so `ldd` does not list them.
  const folder = dirname(paths.find((path) => path.includes("/libc.so")) ?? "");
  const resolvers = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"].map((name) => join(folder, name));
  for (const path of [...paths, ...resolvers.filter((file) => existsSync(file))]) {
    mkdirSync(join(image, dirname(path)), { recursive: true });
    copyFileSync(realpathSync(path), join(image, dirname(path), basename(path)));
    chmodSync(join(image, path), 0o755);
  }
}
