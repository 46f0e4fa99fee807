import { cpSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Example, importedPackages, readExamples, runExample } from "../../tools/checks/examples.ts";
import { declaredStability } from "../../tools/reference/entry-points.ts";
import { run } from "../../tools/run.ts";
import { catalogVersion, publishedPackages, readManifest, root } from "../../tools/workspace.ts";
import { installPackages, removeInstallations } from "../support/installations.ts";

// Tests the published packages as a user gets them: packed, and installed by npm into an empty project, where the
// examples run.

const folder = mkdtempSync(join(tmpdir(), "quorate-consume-"));
const project = join(folder, "project");
const binaries = join(project, "node_modules/.bin");
const packages = publishedPackages();
const examples = packages.flatMap(({ path }) => readExamples(path));

/**
 * Returns the third-party packages that the examples import, at the workspace's pinned versions, such as "zod@4.6.7".
 */
function thirdPartyPackages(all: readonly Example[]): readonly string[] {
  const names = new Set(all.flatMap(importedPackages));
  return [...names]
    .filter((name) => !name.startsWith("@quorate/"))
    .map((name) => `${name}@${catalogVersion(name) ?? "latest"}`);
}

const tracingSdk = `@opentelemetry/sdk-trace@${catalogVersion("@opentelemetry/sdk-trace")}`;

beforeAll(() => installPackages(project, [...thirdPartyPackages(examples), tracingSdk]));

afterAll(() => removeInstallations(folder));

describe("the packages installed from their tarballs", () => {
  const libraries = packages.filter(({ manifest }) => manifest.exports?.["."] !== undefined);

  it.each(libraries.map(({ manifest }) => manifest.name))("%s can be imported by its name", async (name) => {
    const code = `import * as all from ${JSON.stringify(name)}; process.stdout.write(String(Object.keys(all).length));`;
    const result = await run(process.execPath, ["--input-type=module", "--eval", code], {
      cwd: project,
      deadlineMs: hangMs,
    });
    expect(result.code, result.output).toBe(0);
    expect(Number(result.stdout)).toBeGreaterThan(0);
  });

  it("resolve to the project's node_modules, not to this workspace", async () => {
    const code = `console.log(import.meta.resolve("@quorate/client"))`;
    const result = await run(process.execPath, ["--input-type=module", "--eval", code], {
      cwd: project,
      deadlineMs: hangMs,
    });
    expect(result.stdout).toContain(join(project, "node_modules/@quorate/client/dist/"));
  });

  it("compile for ES2026 with strict checks of their declarations", async () => {
    const specifiers = [...declaredStability().keys()];
    const imports = specifiers.map((specifier, index) => `export * as entry${index} from "${specifier}";`);
    writeFileSync(join(project, "strict.ts"), imports.join("\n"));
    const compilerOptions = {
      noEmit: true,
      strict: true,
      skipLibCheck: false,
      target: "es2026",
      lib: ["es2026"],
      module: "nodenext",
      types: ["node"],
      typeRoots: [join(root, "node_modules/@types")],
    };
    writeFileSync(join(project, "strict.json"), JSON.stringify({ compilerOptions, files: ["strict.ts"] }));
    const result = await run(join(root, "node_modules/.bin/tsc"), ["-p", "strict.json"], {
      cwd: project,
      deadlineMs: hangMs,
    });
    expect(result.code, result.output).toBe(0);
  });

  it("print the version through the quorate binary", async () => {
    const result = await run(join(binaries, "quorate"), ["version"], { cwd: project, deadlineMs: hangMs });
    expect(result.code, result.output).toBe(0);
    expect(result.stdout).toContain(readManifest("apps/node").version);
  });
});

describe("the examples of the READMEs, run outside of the workspace", () => {
  it.each(examples.map((example) => [example.place, example] as const))(
    "%s runs successfully",
    async (_place, example) => {
      const result = await runExample(example, { cwd: project, binaries, nodeArguments: [] });
      expect(result.code, result.output).toBe(0);
    },
  );

  it("exist for every package", () => {
    const without = packages.filter(({ path }) => readExamples(path).length === 0);
    expect(without.map(({ path }) => path)).toEqual([]);
  });
});

describe("a program with the client, bundled into one file", () => {
  const program = `
    import assert from "node:assert/strict";
    import { trace } from "@opentelemetry/api";
    import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
    import { connect, QuorateError } from "@quorate/client";
    import { defineMachine } from "@quorate/machine";

    const counter = defineMachine({
      name: "counter",
      initial: 0,
      transitions: { add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) } },
    });
    async function main(url: string): Promise<void> {
      const client = connect({ endpoints: [url] });
      const keys = Array.from({ length: 100 }, (_, index) => "key-" + index);
      await Promise.all(keys.map((key) => client.put(key, key)));
      const entries = await Promise.all(keys.map((key) => client.get(key)));
      assert.deepEqual(entries.map((entry) => Buffer.from(entry!.value).toString()), keys);
      const expected = { revision: entries[0]!.revision };
      await client.compareAndSet("key-0", expected, "other");
      await assert.rejects(client.compareAndSet("key-0", expected, "late"), (error) =>
        error instanceof QuorateError && error.reason === "REVISION_MISMATCH" && error.outcome === "not-applied");
      assert.equal((await client.machine(counter, "c1").execute("add")).output, 1);
      assert.deepEqual((await client.members()).members.map(({ name }) => name), ["n1"]);
      assert.equal((await client.status(url)).member, "n1");
      while ((await client.health(url)) !== "serving") await new Promise((resolve) => setTimeout(resolve, 10));
      const phases: string[] = [];
      const onProgress = ({ phase }: { phase: string }): unknown => phases.push(phase);
      await assert.rejects(client.addMember("n2", "http://127.0.0.1:1", { dryRun: true, onProgress }), { reason: "MEMBER_UNREACHABLE" });
      assert.deepEqual(phases, ["PROBING"]);
      const exporter = new InMemorySpanExporter();
      const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
      trace.setGlobalTracerProvider(provider);
      await client.put("traced", "value");
      await provider.forceFlush();
      assert.ok(exporter.getFinishedSpans().some(({ name }) => name === "quorate put"));
      client.close();
      console.log("all is well");
    }
    void main(process.argv[2]!);`;

  it.each(["esm", "cjs"] as const)("runs as %s without any installed package, also with tracing", async (format) => {
    const alone = mkdtempSync(join(folder, "alone-"));
    const entry = join(project, `program-${format}.ts`);
    writeFileSync(entry, program);
    const outfile = join(alone, format === "esm" ? "program.mjs" : "program.cjs");
    const { warnings } = await build({
      entryPoints: [entry],
      outfile,
      format,
      bundle: true,
      platform: "node",
      logLevel: "silent",
    });
    expect(warnings).toEqual([]);
    const code = `
      # The program wants a newer Node than the packages do.
      PATH="${dirname(process.execPath)}:$PATH"
      data=$(mktemp -d)
      cat > "$data/counter.ts" <<'END'
        import { defineMachine } from "@quorate/machine";
        export default defineMachine({
          name: "counter", initial: 0,
          transitions: { add: { apply: (state: number) => ({ state: state + 1, output: state + 1 }) } },
        });
END
      quorate start --form --name n1 --machines "$data/counter.ts" --data-dir "$data/n1" --listen-url http://127.0.0.1:0 \\
        --listen-http-url http://127.0.0.1:0 > ready.json &
      trap 'kill $!; wait; rm -r "$data"' EXIT
      until grep -q ready ready.json; do kill -0 $!; sleep 0.1; done
      node program.* "$(grep -o 'http://[^"]*' ready.json | head -1)"`;
    const result = await runExample(
      { language: "sh", code, place: "here" },
      { cwd: alone, binaries, nodeArguments: [] },
    );
    expect(result.code, result.output).toBe(0);
    expect(result.stdout).toContain("all is well");
  });
});

describe("a dependency tree with a separate copy of grpc-js for each package", () => {
  const joining = `
    start() { quorate start --name "$1" --data-dir "$folder/$1" --listen-url http://127.0.0.1:0 \\
      --listen-http-url http://127.0.0.1:0 "\${@:2}" > "$folder/$1.json" & }
    url() { until grep -q ready "$folder/$1.json"; do kill -0 $!; sleep 0.1; done; grep -o 'http://[^"]*' "$folder/$1.json" | head -1; }
    folder=$(mktemp -d)
    trap 'kill $(jobs -p); rm -r "$folder"' EXIT
    start n1 --form
    QUORATE_ENDPOINTS=$(url n1)
    export QUORATE_ENDPOINTS
    start n2 --join "$QUORATE_ENDPOINTS"
    url n2
    quorate put greeting hello
    quorate get greeting --endpoints "$(url n2)"
    quorate member list`;

  it("forms a cluster and adds a member", async () => {
    const scope = join(project, "node_modules/@quorate");
    for (const name of ["client", "node", "protos", "transport-grpc"]) {
      cpSync(join(project, "node_modules/@grpc/grpc-js"), join(scope, name, "node_modules/@grpc/grpc-js"), {
        recursive: true,
      });
    }
    const result = await runExample(
      { language: "sh", code: joining, place: "here" },
      { cwd: project, binaries, nodeArguments: [] },
    );
    expect(result.code, result.output).toBe(0);
    expect(result.stdout).toMatch(/hello\nn1, member.*\nn2, member/);
  });
});
