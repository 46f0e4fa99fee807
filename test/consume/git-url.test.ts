import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { readPages } from "../docs/blocks.ts";

// Installs the last commit of this clone from its git URL, with the machine's own Node instead of the pinned one.

const folder = mkdtempSync(join(tmpdir(), "quorate-git-url-"));
const systemPath = (process.env["PATH"] ?? "").split(delimiter).filter((path) => !path.startsWith(root));
const installMs = 900_000;

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The block of the installation guide that contains `excerpt`, with this clone in place of GitHub. */
function documentedCommands(excerpt: string): string {
  const blocks = readPages().get("docs/getting-started/installation.md");
  const block = blocks?.find(({ code }) => code.includes(excerpt));
  if (block === undefined) throw new Error(`the installation guide has no block with ${excerpt}`);
  return block.code.replace("https://github.com/quorate/quorate.git", pathToFileURL(root).href);
}

const counter = `
import { defineMachine } from "@quorate/machine";
const add = { apply: (count: number) => ({ state: count + 1, output: count + 1 }) };
export default defineMachine({ name: "counter", initial: 0, transitions: { add } });`;

const useCluster = `
trap 'kill $(jobs -p); wait' EXIT
start() {
  quorate start --name "$@" --machines counter.ts --listen-url http://127.0.0.1:0 --listen-http-url http://127.0.0.1:0 >"$1.json" &
  until grep -q ready "$1.json"; do kill -0 $!; sleep 0.1; done
}
url() { grep -o 'http://[^"]*' "$1.json" | head -1; }
start n1 --form
start n2 --join "$(url n1)"
start n3 --join "$(url n1)"
start n4 --standby
at() { quorate "\${@:2}" --endpoints "$(url "$1")"; }
at n1 put greeting hello
at n2 execute counter visits add
at n3 member add n4 --peer-urls "$(url n4)"
at n4 get greeting
echo "count $(at n4 execute counter visits add)"`;

it.each([
  ["into a project", documentedCommands("git+https").replace(" --global", ""), "node_modules/.bin"],
  ["globally", documentedCommands("git+https"), "global/bin"],
])(
  "the documented commands install %s, and the installed CLI runs a cluster",
  { timeout: installMs + 100_000 },
  async (name, install, binaries) => {
    const cwd = join(folder, name);
    mkdirSync(join(cwd, "global/lib"), { recursive: true });
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
    writeFileSync(join(cwd, "counter.ts"), counter);
    const env = { PATH: [join(cwd, binaries), ...systemPath].join(delimiter) };
    const settings = { npm_config_prefer_offline: "true", npm_config_prefix: join(cwd, "global") };
    const installed = await run("bash", ["-ec", install], { cwd, env: { ...env, ...settings }, deadlineMs: installMs });
    expect(installed.code, installed.output).toBe(0);
    expect(existsSync(join(cwd, binaries, "node")), "the user's own node is not shadowed").toBe(false);

    const used = await run("bash", ["-ec", useCluster], { cwd, env, deadlineMs: 90_000 });
    expect(used.code, used.output).toBe(0);
    expect(used.stdout).toContain("greeting\nhello\n");
    expect(used.stdout).toContain("count 2");
  },
);

it("the documented commands build the tarballs in a fresh clone", { timeout: installMs + 100_000 }, async () => {
  // Git names a clone after its source, which need not be called quorate. The build cache saves a third full build.
  const script = documentedCommands("git clone").replace(/^git clone .*/, "$& quorate");
  const env = { PATH: systemPath.join(delimiter), TURBO_CACHE_DIR: join(root, ".turbo/cache") };
  const { code, output } = await run("bash", ["-ec", script], { cwd: folder, env, deadlineMs: installMs });
  expect(code, output).toBe(0);
  expect(readdirSync(join(folder, "quorate/packed"))).toEqual(
    expect.arrayContaining(["quorate-client.tgz", "quorate-node.tgz"]),
  );
});
