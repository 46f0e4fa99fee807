import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";

// Installs the last commit of this clone from its git URL, with the machine's own Node instead of the pinned one.

const folder = mkdtempSync(join(tmpdir(), "quorate-git-url-"));
const url = `git+${pathToFileURL(root).href}`;
const systemPath = (process.env["PATH"] ?? "").split(delimiter).filter((path) => !path.startsWith(root));
const installMs = 900_000;

afterAll(() => rmSync(folder, { recursive: true, force: true }));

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
  ["into a project", [], "node_modules/.bin"],
  ["globally", ["--global", "--prefix", "global"], "global/bin"],
])("installs %s, and the command runs a cluster", { timeout: installMs + 100_000 }, async (name, flags, binaries) => {
  const cwd = join(folder, name);
  mkdirSync(join(cwd, "global/lib"), { recursive: true });
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
  writeFileSync(join(cwd, "counter.ts"), counter);
  const env = { PATH: [join(cwd, binaries), ...systemPath].join(delimiter) };
  const absolute = flags.map((flag) => (flag === "global" ? join(cwd, flag) : flag));
  const installed = await run("npm", ["install", "--prefer-offline", ...absolute, url], {
    cwd,
    env,
    deadlineMs: installMs,
  });
  expect(installed.code, installed.output).toBe(0);
  expect(existsSync(join(cwd, binaries, "node")), "the user's own node is not shadowed").toBe(false);

  const used = await run("bash", ["-ec", useCluster], { cwd, env, deadlineMs: 90_000 });
  expect(used.code, used.output).toBe(0);
  expect(used.stdout).toContain("greeting\nhello\n");
  expect(used.stdout).toContain("count 2");
});
