import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";
import { compilePages } from "../docs/compile-pages.ts";
import type { Page } from "../docs/pages.ts";
import { runPage, usePages } from "../docs/run-pages.ts";
import { compile } from "./support/compile.ts";
import { readArchivedManual } from "./support/manual.ts";
import { createProject, previousRelease } from "./support/release.ts";

/** An edit to the examples of a page, and the words with which the changelog asks for it. */
interface UpgradeStep {
  readonly page: string;
  readonly replace: readonly [old: string, current: string];
  readonly changelog: string;
}

const upgradeSteps: readonly UpgradeStep[] = [];

/** The documented exports that are gone. The changelog must name each. */
const removedNames: readonly string[] = [];

const manual = readArchivedManual(previousRelease);

/** The tests of the current manual cover the installation, so all pages run in a project that has every package. */
function upgrade(page: Page): Page {
  const edits = upgradeSteps.filter((step) => step.page === page.path);
  const edit = (code: string): string => edits.reduce((text, { replace }) => text.replaceAll(...replace), code);
  const steps = page.steps.filter(({ action }) => action !== "install");
  return { ...page, steps: steps.map((step) => ({ ...step, code: edit(step.code) })) };
}

describe("a program from the manual of the previous release", () => {
  // The READMEs in `examples` run files of this repository, which the current manual covers.
  const pages = manual.pages.filter(({ path }) => !path.startsWith("examples/")).map(upgrade);

  it("needs only the upgrade steps that the changelog gives", () => {
    const [unreleased = ""] = readFileSync(join(root, "CHANGELOG.md"), "utf8").split(`\n## ${previousRelease}`);
    const required = [...upgradeSteps.map(({ changelog }) => changelog), ...removedNames.map((name) => `\`${name}\``)];
    expect(required.filter((words) => !unreleased.includes(words))).toEqual([]);
  });

  it("compiles", async () => {
    const { code, output } = await compilePages(pages);
    expect(code, output).toBe(0);
  });

  it("can import every documented name", async ({ onTestFinished }) => {
    const project = await createProject();
    onTestFinished(() => rmSync(project, { recursive: true, force: true }));
    const imports = Object.entries(manual.names).flatMap(([specifier, names], index) =>
      names
        .filter((name) => !removedNames.includes(name))
        .map((name) => `import type { ${name} as ${name}${index} } from "${specifier}";`),
    );
    expect(imports).toContain(`import type { connect as connect0 } from "@quorate/client";`);
    writeFileSync(join(project, "names.ts"), imports.join("\n"));
    const { code, output } = await compile(project, ["names.ts"]);
    expect(code, output).toBe(0);
  });

  describe("runs", () => {
    for (const page of usePages(pages, { installing: false })) it(`${page.path} passes`, (test) => runPage(test, page));
  });
});

it("a program can pass an embedded node or a test client where the result of connect is expected", async ({
  onTestFinished,
}) => {
  const current = await createProject();
  onTestFinished(() => rmSync(current, { recursive: true, force: true }));
  const program = `
        import { connect } from "@quorate/client";
        import { open } from "@quorate/node";
        import type { SimulatedCluster, TestCluster } from "@quorate/testing";
        const serve = (client = connect({ endpoints: [] })) => client.get("key");
        await serve(await open());
        export const test = (cluster: TestCluster | SimulatedCluster) => serve(cluster.client);`;
  writeFileSync(join(current, "inferred.mts"), program);
  const { code, output } = await compile(current, ["inferred.mts"]);
  expect(code, output).toBe(0);
});
