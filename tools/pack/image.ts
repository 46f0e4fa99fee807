import { chmodSync, copyFileSync, cpSync, existsSync, linkSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { layOutProgram } from "./program.ts";
import { outputOf } from "../run.ts";
import { root } from "../workspace.ts";

/** Where the program and what it needs lie in the image. */
const home = "opt/quorate";

/**
 * Lays out a folder from which any builder of containers makes the image without a network: the packed program, its
 * dependencies as the lockfile pins them, Node, and the libraries that Node loads. Only Linux has these.
 */
export async function layOutImage(tarball: string, context: string): Promise<void> {
  if (process.platform !== "linux")
    throw new Error(
      `the container image must be built on Linux because it copies the local Node.js binary, got ${process.platform}`,
    );
  const image = join(context, "root");
  await layOutProgram(tarball, join(image, home));
  await copyNode(join(image, "usr/local/bin/node"), image);
  cpSync(join(root, "deploy/image"), context, { recursive: true });
  const pod = join(image, "opt/quorate-pod");
  cpSync(join(root, "deploy/src/pod"), pod, { recursive: true, filter: (file) => !file.endsWith(".test.ts") });
  writeFileSync(join(pod, "package.json"), '{"type":"module"}');
  // Git keeps no other mode.
  for (const name of ["quorate", "quorate-pod"]) chmodSync(join(image, "usr/local/bin", name), 0o755);
  mkdirSync(join(context, "volumes/data"), { recursive: true });
  // Whoever runs in the group 0 may write, as every user does whom a platform invents.
  chmodSync(join(context, "volumes/data"), 0o770);
}

/** The Node that runs this, with its libraries where it looks for them. */
async function copyNode(place: string, image: string): Promise<void> {
  mkdirSync(dirname(place), { recursive: true });
  const node = realpathSync(process.execPath);
  try {
    linkSync(node, place);
  } catch {
    // On another disk.
    copyFileSync(node, place);
  }
  const libraries = await outputOf("ldd", [process.execPath]);
  const paths = [...libraries.matchAll(/(?:=> |^\s*)(\/\S+) \(0x/gm)].map(([, path = ""]) => path);
  // Older C libraries load by name what looks up the names of hosts.
  const folder = dirname(paths.find((path) => path.includes("/libc.so")) ?? "");
  const resolvers = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"].map((name) => join(folder, name));
  for (const path of [...paths, ...resolvers.filter((file) => existsSync(file))]) {
    mkdirSync(join(image, dirname(path)), { recursive: true });
    copyFileSync(realpathSync(path), join(image, dirname(path), basename(path)));
    chmodSync(join(image, path), 0o755);
  }
}
