import { mkdirSync, readFileSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createTempDirectory, quorate, readReadyLine, resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { createRandom } from "@quorate/primitives";
import { describe, expect, it, onTestFinished } from "vitest";
import { tryOrUndefined } from "../base/try.ts";

const kills = Number(process.env["KILLS"] ?? 8);
const anyPort = "http://127.0.0.1:0";
const source = `import { defineMachine } from "@quorate/machine";
  export default defineMachine({ name: "counter", initial: 0, transitions: { add: { apply: (n) => ({ state: n + 1 }) } } });`;

/** Starts a node in a working directory of its own. With "deployed", it gets its code from `deploy`. */
function startNode(code: "file" | "deployed", preload = "") {
  const { path: folder, remove } = createTempDirectory("death");
  const [cwd, data, file] = [join(folder, "cwd"), join(folder, "data"), join(folder, "counter.mjs")];
  mkdirSync(cwd);
  writeFileSync(file, source);
  writeFileSync(join(folder, "preload.cjs"), preload);
  const flags = ["--form", "--data-dir", data, "--listen-url", anyPort, "--listen-http-url", anyPort];
  flags.push(...(code === "file" ? ["--machines", file] : ["--allow-deploy"]));
  // A preloaded module would hide the failure of a thread in a deleted directory.
  const env = preload === "" ? {} : { NODE_OPTIONS: `--require=${join(folder, "preload.cjs")}` };
  const node = spawnProcess(process.execPath, [resolveCliScript(), "start", ...flags], { cwd, env, detached: true });
  onTestFinished(() => node.kill().then(remove));
  const children = () => readFileSync(`/proc/${node.pid}/task/${node.pid}/children`, "utf8").match(/\d+/g) ?? [];
  const isSandbox = (pid: string) => tryOrUndefined(() => readFileSync(`/proc/${pid}/cmdline`).includes("sandbox"));
  const ready = () => readReadyLine(node);
  return {
    data,
    ready,
    sandboxes: () => children().filter(isSandbox),
    removeCwd: () => rmSync(cwd, { recursive: true }),
    deploy: async () => quorate(["machines", "deploy", file, "--endpoints", (await ready()).grpcUrl]),
    /** Kills only the node. Its children share its standard error, which closes when the last of them has ended. */
    async killAndAwaitChildren() {
      node.child.kill("SIGKILL");
      expect(await node.waitForExit()).toMatchObject({ signal: "SIGKILL" });
    },
  };
}

describe.runIf(process.platform === "linux")("a machine process", () => {
  it("ends if the node dies before its monitor thread runs", async () => {
    const node = startNode(
      "file",
      `if (!require("node:worker_threads").isMainThread) throw new Error("no thread");
      if (process.argv[1].includes("sandbox")) {
        const parent = process.ppid;
        require("node:fs").writeFileSync(__dirname + "/started", "");
        while (process.ppid === parent) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
        setInterval(() => {}, 1000);
      }`,
    );
    await eventually(() => expect(readdirSync(join(node.data, ".."))).toContain("started"));
    await node.killAndAwaitChildren();
  });

  it("starts after the node's working directory is deleted, and holds none of the store's files", async () => {
    const node = startNode("deployed");
    await node.ready();
    node.removeCwd();
    const { code, stderr } = await node.deploy();
    expect(code, stderr).toBe(0);
    const [first] = node.sandboxes();
    const targets = readdirSync(`/proc/${first}/fd`).map((fd) =>
      tryOrUndefined(() => readlinkSync(`/proc/${first}/fd/${fd}`)),
    );
    expect(targets.filter((target) => target?.startsWith(node.data))).toEqual([]);
  });

  const random = createRandom(Number(process.env["SEED"]));
  // A process takes a few hundred milliseconds to start, and a spare follows it. Early moments are drawn more often.
  const moments = Array.from({ length: kills }, (_, index) => ({
    during: index % 2 === 0 ? "its start" : "a deployment",
    afterMs: Math.floor(1_500 * random() ** 2),
    removesCwd: random() < 0.5,
  }));

  it.each(moments)(
    "ends if the node is killed during $during, $afterMs ms after a child is seen",
    async ({ during, afterMs, removesCwd }) => {
      const node = startNode(during === "its start" ? "file" : "deployed");
      const deployed = during === "its start" ? undefined : node.deploy();
      await eventually(() => expect(node.sandboxes()).not.toEqual([]));
      await sleep(afterMs);
      if (removesCwd) node.removeCwd();
      await node.killAndAwaitChildren();
      await deployed;
    },
    3 * hangMs,
  );
});
