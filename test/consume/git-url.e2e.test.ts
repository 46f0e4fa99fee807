import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { installMs, removeInstallations } from "../support/installations.ts";
import { buildCache, documentedCommands, systemPath } from "./guide.ts";

// Installs the last commit of this clone from its git URL, with the machine's own Node instead of the pinned one.

const folder = mkdtempSync(join(tmpdir(), "quorate-git-url-"));

afterAll(() => removeInstallations(folder));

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
quorate-etcd --endpoints "$(url n1)" --listen-client-urls http://127.0.0.1:0 >gateway.txt &
until grep -q ready gateway.txt; do kill -0 $!; sleep 0.1; done
echo "count $(at n4 execute counter visits add)"`;

it.each([
  ["into a project", documentedCommands("git+file").replace(" --global", ""), "node_modules/.bin", buildCache],
  ["globally", documentedCommands("git+file"), "global/bin", {}],
])(
  "the documented commands install %s, and the installed CLI runs a cluster",
  async (name, install, binaries, cache) => {
    const cwd = join(folder, name);
    mkdirSync(join(cwd, "global/lib"), { recursive: true });
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
    writeFileSync(join(cwd, "counter.ts"), counter);
    const env = { PATH: [join(cwd, binaries), ...systemPath].join(delimiter) };
    const settings = { ...cache, npm_config_prefer_offline: "true", npm_config_prefix: join(cwd, "global") };
    const installed = await run("bash", ["-ec", install], { cwd, env: { ...env, ...settings }, deadlineMs: installMs });
    expect(installed.code, installed.output).toBe(0);
    expect(existsSync(join(cwd, binaries, "node")), "the user's own node is not shadowed").toBe(false);

    const used = await run("bash", ["-ec", useCluster], { cwd, env, deadlineMs: installMs });
    expect(used.code, used.output).toBe(0);
    expect(used.stdout).toContain("greeting\nhello\n");
    expect(used.stdout).toContain("count 2");
  },
);
