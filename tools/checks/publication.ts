import type { WorkspacePackage } from "../workspace.ts";

// The project is not published. The owner of its name on a registry or a Git host would supply the code that a
// documented command installs from there. The repository's address is defined in the root package.json.

const installCommand =
  /\b(?:(?:npm|pnpm|yarn|bun) (?:i|install|add|exec|dlx)|npx(?! --no-install)|git clone|(?:docker|podman) pull|(?:go|pip) (?:get|install)) ([^`#;&|]*)/g;
const registryName = /^(@quorate\/[\w{},-]+|quorate(-etcd)?)([@:].*)?$/;
const remoteAddress = /^((git\+)?(https?|ssh|git):|github:|git@|[\w-]+(\.[\w-]+)+\/|quorate\/).*quorate/;

const webUrlOf = (gitUrl: string): string => gitUrl.replaceAll(/^git\+|\.git$/g, "");

/** Finds the lines of a page that fetch the project from a registry or a remote URL, or that name its address. */
export function findRemoteInstalls(file: string, text: string, repositoryUrl: string): readonly string[] {
  const address = webUrlOf(repositoryUrl).replace("https://", "");
  const isRemote = (line: string): boolean =>
    [...line.matchAll(installCommand)]
      .flatMap(([, args = ""]) => args.replaceAll(/["']/g, "").split(/\s+/))
      .some((argument) => registryName.test(argument) || remoteAddress.test(argument));
  return text
    .replaceAll("\\\n", " ")
    .split("\n")
    .filter((line) => line.includes(address) || isRemote(line))
    .map((line) => `${file}: ${line.trim().slice(0, 80)}: the project is not published there; use a path in a clone`);
}

/** Checks the copies of the repository's address in a manifest, which cannot inherit it from the root. */
export function checkRepositoryLinks({ path, manifest }: WorkspacePackage, repositoryUrl: string): readonly string[] {
  const fields = [
    ["repository.url", manifest.repository?.url, repositoryUrl],
    ["homepage", manifest.homepage, `${webUrlOf(repositoryUrl)}/tree/main/${path}#readme`],
    ["bugs", manifest.bugs, `${webUrlOf(repositoryUrl)}/issues`],
  ] as const;
  return fields
    .filter(([, actual, expected]) => actual !== undefined && actual !== expected)
    .map(([field, , expected]) => `${path}: ${field} must be ${expected}, to match the root package.json`);
}
