import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { captureOutput } from "../run.ts";
import { fingerprintOf, listInputs } from "./fingerprint.ts";
import { type Group, planSuite } from "./plan.ts";

describe("the fingerprint of a shard", () => {
  const shard: Group = { name: "one", suite: "full", workers: 1, files: ["test/one/a.test.ts"] };
  const source = "packages/core/src/index.ts";
  let folder: string;
  const pathOf = (file: string): string => join(folder, file);
  const git = (...args: string[]) => captureOutput("git", ["-C", folder, ...args]);

  function write(file: string, text = "changed"): void {
    mkdirSync(dirname(pathOf(file)), { recursive: true });
    writeFileSync(pathOf(file), text);
  }

  beforeEach(async () => {
    const directory = createTempDirectory("fingerprint");
    onTestFinished(directory.remove);
    folder = directory.path;
    write(".gitignore", "dist/\nreports/\n");
    write("test/one/a.test.ts", 'import "@q/core";');
    write("packages/core/package.json", '{ "name": "@q/core" }');
    for (const file of [source, "packages/core/dist/index.js", "README.md"]) write(file, "");
    await git("init", "--quiet");
    await git("add", ".");
  });

  it.each<[string, () => unknown]>([
    ["an edited source", () => write(source)],
    ["a new source", () => write("packages/core/src/new.ts")],
    ["a deleted source", () => rmSync(pathOf(source))],
    ["a renamed source", () => renameSync(pathOf(source), pathOf("packages/core/src/main.ts"))],
    ["a changed mode", () => chmodSync(pathOf(source), 0o755)],
    ["another build", () => write("packages/core/dist/index.js")],
    ["a file of an unknown kind", () => write("new/settings.toml")],
  ])("changes with %s", async (_, change) => {
    const before = await fingerprintOf(shard, folder);
    change();
    expect(await fingerprintOf(shard, folder)).not.toBe(before);
  });

  it("does not change with documents, reports and other tests, unless the shard reads everything", async () => {
    const both = () =>
      Promise.all([shard, { ...shard, readsEverything: true }].map((one) => fingerprintOf(one, folder)));
    const [before, wholeBefore] = await both();
    for (const file of ["README.md", "reports/log", "test/one/b.test.ts", "packages/core/src/a.test.ts"]) write(file);
    await git("add", ".");
    const [after, wholeAfter] = await both();
    expect(after).toBe(before);
    expect(wholeAfter).not.toBe(wholeBefore);
  });
});

it.each([
  [
    "cluster-core",
    ["apps/node/dist/main.js", "packages/synod/src/acceptor.ts"],
    ["docs/README.md", "test/chaos/options.test.ts"],
  ],
  ["cluster-interfaces", ["deploy/nginx/quorate.conf"], ["README.md"]],
  ["etcd", ["apps/etcd/dist/main.js", "apps/node/src/main.ts"], ["README.md"]],
  ["models", ["docs/reference/packages.md", "api/simulator.md"], []],
  ["seeds-replica", ["packages/simulator/src/plan.ts"], ["README.md", "test/cluster/crash.e2e.test.ts"]],
  ["docs", ["README.md", "docs/README.md"], []],
])("the shard %s depends on %j, and not on %j", async (name, used, unused) => {
  const inputs = new Set(await listInputs(planSuite("full").find((shard) => shard.name === name)!));
  expect([...used, ...unused].filter((file) => inputs.has(file))).toEqual(used);
});
