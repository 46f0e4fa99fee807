import { expect, it } from "vitest";
import { InputFinder } from "./inputs.ts";

const test = "test/cluster/a.e2e.test.ts";

const checkout: Readonly<Record<string, string>> = {
  "README.md": "",
  "pnpm-lock.yaml": "",
  "docs/guide.md": "",
  "tools/workspace.ts": 'globSync("{packages/*,apps/*}")',
  "tools/start.ts": 'spawn("apps/server/dist/main.js")',
  "apps/server/package.json": '{ "name": "@q/server", "dependencies": { "@q/core": "workspace:*" } }',
  "apps/server/src/main.ts": "",
  "apps/server/README.md": "",
  "packages/core/package.json": '{ "name": "@q/core" }',
  "packages/core/src/index.ts": "",
  "packages/core/src/index.test.ts": "",
  "deploy/proxy.conf": "",
  "test/cluster/b.e2e.test.ts": 'import "@q/server";',
  "test/cluster/support/fixture.json": "",
  "test/cluster/support/worker.ts": 'import "@q/core";',
  "test/other/helper.ts": "",
  "test/other/data.txt": "",
};

const always = [
  "pnpm-lock.yaml",
  "tools/workspace.ts",
  "tools/start.ts",
  "test/cluster/support/fixture.json",
  "test/cluster/support/worker.ts",
  test,
];
const core = ["packages/core/package.json", "packages/core/src/index.ts"];
const server = ["apps/server/package.json", "apps/server/src/main.ts", ...core];
const withRoot = 'import { root } from "../../tools/workspace.ts";';

it.each([
  ["refers to nothing", 'it("can deploy docs", () => {}); // see the guide', []],
  ["mentions a page in a comment", "// See docs/guide.md", []],
  ["imports a package", 'import "@q/core/internal";', core],
  ["imports a package with a dependency", 'import "@q/server";', server],
  ["starts a built program", 'join(import.meta.dirname, "../../apps/server/dist/main.js")', server],
  ["starts it through a tool", 'import "../../tools/start.ts";', server],
  ["imports from another test folder", 'import "../other/helper.ts";', ["test/other/helper.ts", "test/other/data.txt"]],
  ["starts a support file by its name", 'join(folder, "worker.ts")', core],
  ["uses a key that looks like a path", 'put("test/counter")', []],
  ["runs another test", 'run("b.e2e.test.ts")', ["test/cluster/b.e2e.test.ts", ...server]],
  ["reads a page", 'read("docs/guide.md")', ["docs/guide.md"]],
  ["reads a page at the root", 'read("README.md")', ["README.md"]],
  ["computes the name of a page", "read(`${root}/docs/${name}.md`)", ["docs/guide.md"]],
  ["joins a path from its parts", `${withRoot} join(root, "deploy", name)`, ["deploy/proxy.conf"]],
  [
    "searches folders",
    `${withRoot} globSync("{apps,docs}/*/x")`,
    [...server, "apps/server/README.md", "docs/guide.md"],
  ],
  ["lists the packages", `${withRoot} publishedPackages()`, [...server, "apps/server/README.md"]],
  ["searches the repository", `${withRoot} globSync("**/*.md")`, Object.keys(checkout)],
  ["clones the repository", 'run("git", "clone", join(import.meta.dirname, "../.."))', Object.keys(checkout)],
])("finds the inputs of a test that %s", (_, source, expected) => {
  const texts = { ...checkout, [test]: source };
  const finder = new InputFinder({ files: Object.keys(texts), read: (file) => Reflect.get(texts, file) as string });
  expect(new Set(finder.inputsOf([test]))).toEqual(new Set([...always, ...expected]));
});
