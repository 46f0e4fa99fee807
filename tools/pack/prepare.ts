import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, unlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { detachLinks } from "./links.ts";
import { root } from "../workspace.ts";

// The `prepare` script: builds the folder `packed` when npm installs this repository from its git URL. npm then packs
// the `files` of package.json.

const { env } = process;

const isClone = (path: string | undefined): path is string =>
  path !== undefined && existsSync(path) && realpathSync(path) === realpathSync(root);

/**
 * With --global, npm's first step links the global package to the temporary clone. npm would then unpack the package
 * through that link and delete the clone (npm/cli#6984).
 */
function replaceGlobalLink(): void {
  if (env["npm_config_global"] !== "true" && env["npm_config_location"] !== "global") return;
  const link = join(env["npm_config_global_prefix"] ?? "", "lib/node_modules", env["npm_package_name"] ?? "");
  if (!isClone(link)) return;
  unlinkSync(link);
  mkdirSync(link);
}

/** Changes the clone for what npm does next. */
function prepareToBePacked(): void {
  // npm always includes the README.
  const readme = join(root, "README.md");
  writeFileSync(
    readme,
    detachLinks(readFileSync(readme, "utf8"), ".", (path) => path === "LICENSE"),
  );
  // npm would read every package of the build tools.
  rmSync(join(root, "node_modules"), { recursive: true });
  console.error("built; npm now copies the files into place, and prints nothing until it is done");
}

// npm runs `prepare` twice in its temporary clone: after installing the clone's dependencies, and before packing it.
// Only the second run names the clone as the resolved package. An install in a developer's clone never does.
if (isClone(env["npm_package_resolved"])) {
  replaceGlobalLink();
  // The options of the user's install must not reach the install of the build tools.
  for (const name of Object.keys(env)) {
    if (/^npm_(package_|config_(global|location|omit|production|only)$)/.test(name)) delete env[name];
  }
  const args = ["tools/launch.ts", "--build", "tools/pack/whole.ts", join(root, "packed"), "--program"];
  process.exitCode = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status ?? 1;
  // `npm pack` in a developer's clone gets here too, and must leave it as it is.
  if (process.exitCode === 0 && basename(root).startsWith("git-clone")) prepareToBePacked();
}
