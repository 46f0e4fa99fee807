import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { loadCommands } from "./command-table.ts";
import { runCli } from "./fake-cluster.test-support.ts";

/** The packages that a module loads through static imports, following relative paths. */
function packagesLoadedBy(url: URL, seen: Set<string>): readonly string[] {
  if (seen.has(url.href)) return [];
  seen.add(url.href);
  const imports = readFileSync(fileURLToPath(url), "utf8").matchAll(
    /^(?:import|export) (?!type )[^;]*? from "(.+)";/gm,
  );
  return [...imports].flatMap(([, name = ""]) =>
    name.startsWith(".") ? packagesLoadedBy(new URL(name, url), seen) : name,
  );
}

it("the CLI loads neither the server nor the client to parse a command line", () => {
  const table = readFileSync(new URL("command-table.ts", import.meta.url), "utf8");
  const modules = ["./main.ts", ...[...table.matchAll(/import\("(.+?)"\)/g)].map(([, path = ""]) => path)];
  const seen = new Set<string>();
  const packages = modules.flatMap((path) => packagesLoadedBy(new URL(path, import.meta.url), seen));
  expect(packages).toContain("commander");
  expect(
    packages.filter(
      (name) => !/^(node:|commander$|@quorate\/(machine|primitives|services\/(plan|values))$)/.test(name),
    ),
  ).toEqual([]);
});

it("the CLI loads each command listed in the help by name, without loading the others", async () => {
  const { stdout } = await runCli(["--help"]);
  const names = [...stdout.slice(stdout.indexOf("Commands:")).matchAll(/^ {2}([a-z]+) /gm)].map(
    ([, name = ""]) => name,
  );
  const others = names.filter((name) => !["start", "help", "completion"].includes(name));
  expect(others).toContain("get");
  for (const name of others) {
    expect(await loadCommands([name])).toHaveLength(1);
    expect((await runCli([name, "--help"])).stdout).toContain(`Usage: quorate ${name}`);
  }
});
