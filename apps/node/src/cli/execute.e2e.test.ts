import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { spawnProcess } from "@quorate/harness";
import { expect, it, onTestFinished, vi } from "vitest";
import { execute, runProcessGroup } from "./execute.ts";

const timeLeftMs = () => 600_000;

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "run-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [end, interrupt] = [new AbortController(), new AbortController()];
  const deadline = { leftMs: 600_000 };
  const pathOf = (name: string) => join(directory, name);
  const run = (script: string, graceMs = 60_000, isForeground = false) => {
    const options = {
      end: end.signal,
      interrupt: interrupt.signal,
      timeLeftMs: () => deadline.leftMs,
      isForeground,
      graceMs,
    };
    return runProcessGroup(["sh", "-c", `cd "$DIRECTORY"; ${script}`], { DIRECTORY: directory }, options);
  };
  const waitUntilReady = () => eventually(() => expect(readFileSync(pathOf("ready"), "utf8")).toMatch(/\n$/));
  return { end, interrupt, deadline, path: pathOf, run, ready: waitUntilReady };
}

/** Whether the process whose pid is in this file is running. */
function isRunning(file: string): boolean {
  const stat = `/proc/${readFileSync(file, "utf8").trim()}/stat`;
  return existsSync(stat) && !readFileSync(stat, "utf8").includes(") Z ");
}

/** A background job that takes a moment to clean up after SIGTERM. */
const job = `sh -c 'trap "sleep 0.2; : > cleaned; exit" TERM; echo $$ > ready; sleep 600 & wait' &`;

it.each([
  ["end", 128 + 15],
  ["interrupt", 128 + 2],
] as const)("on %s, the command runner signals the children of a script and waits for them", async (how, code) => {
  const { run, ready: waitUntilReady, path, ...controllers } = setUp();
  const ended = run(`${job} wait`);
  await waitUntilReady();
  controllers[how].abort();
  expect([await ended, existsSync(path("cleaned"))]).toEqual([code, true]);
});

it("the command runner kills a script's child that ignores SIGTERM", async () => {
  const { run, ready: waitUntilReady, path, end } = setUp();
  const ended = run(`sh -c 'trap "" TERM; echo $$ > ready; exec sleep 600' & wait`, 100);
  await waitUntilReady();
  end.abort();
  expect([await ended, isRunning(path("ready"))]).toEqual([128 + 15, false]);
});

it.each([false, true])(
  "the command runner kills a program that ignores SIGTERM (foreground: %s)",
  async (isForeground) => {
    const { run, ready: waitUntilReady, end } = setUp();
    const ended = run(`trap "" TERM; echo > ready; exec sleep 600`, 100, isForeground);
    await waitUntilReady();
    end.abort();
    expect(await ended).toBe(128 + 9);
  },
);

const stubborn = `sh -c 'trap "" TERM; echo $$ > ready; exec sleep 600'`;

it.each(
  [
    ["a child", `${stubborn} & wait`],
    ["a child in another process group", `timeout 600 ${stubborn} & wait`],
    ["a child in another session, without the environment", `env -i setsid ${stubborn} & wait`],
    ["a daemon", `(setsid ${stubborn} &); sleep 600`],
  ].flatMap(([name = "", script = ""]) => [false, true].map((isForeground) => ({ name, script, isForeground }))),
)("R24: at the deadline, $name is killed in the grace period (foreground: $isForeground)", async (given) => {
  const { run, ready: waitUntilReady, path, end, deadline } = setUp();
  const ended = run(given.script, 600_000, given.isForeground);
  await waitUntilReady();
  end.abort();
  deadline.leftMs = 0;
  await ended;
  expect(isRunning(path("ready"))).toBe(false);
});

it.each([false, true])("the command runner waits for jobs that outlive a script (foreground: %s)", async (mode) => {
  const { run, path } = setUp();
  const code = await run("timeout 600 sh -c 'sleep 0.2; : > done' & exit 3", 60_000, mode);
  expect([code, existsSync(path("done"))]).toEqual([3, true]);
});

it("a daemon outlives a script that ends by itself", async () => {
  const { run, path, ready: waitUntilReady } = setUp();
  expect(await run(`setsid ${stubborn} &`)).toBe(0);
  await waitUntilReady();
  expect(isRunning(path("ready"))).toBe(true);
  process.kill(Number(readFileSync(path("ready"), "utf8")), "SIGKILL");
});

it("the command runner returns 127 and reports an error if the program does not exist", async () => {
  const { end, interrupt } = setUp();
  const written = vi.spyOn(process.stderr, "write").mockReturnValueOnce(true);
  const options = { end: end.signal, interrupt: interrupt.signal, timeLeftMs, isForeground: false };
  expect(await runProcessGroup(["/there/is/no/program"], {}, options)).toBe(127);
  expect(written).toHaveBeenCalledWith(expect.stringContaining("cannot run"));
});

it.each([
  ["ENOTDIR", [join(process.execPath, "program")]],
  ["E2BIG", ["true", "x".repeat(4 * 1024 * 1024)]],
])("a program that fails to start with %s is reported like a missing one", async (code, command) => {
  const { end, interrupt } = setUp();
  end.abort();
  const written = vi.spyOn(process.stderr, "write").mockReturnValueOnce(true);
  const options = { end: end.signal, interrupt: interrupt.signal, timeLeftMs, isForeground: true };
  expect(await runProcessGroup(command, {}, options)).toBe(127);
  expect(written).toHaveBeenCalledWith(expect.stringContaining(code));
  expect(await execute(command, {}, new Uint8Array())).toBe(`could not be started: spawn ${code}`);
});

it.each([
  ["SIGKILL", 600_000],
  ["SIGSTOP", 2_000],
] as const)("R24: the descendants of a command are killed if its supervisor gets %s", async (name, leftMs) => {
  const { path, ready: waitUntilReady } = setUp();
  const source = `import { runProcessGroup } from ${JSON.stringify(new URL("execute.ts", import.meta.url).href)};
    import { writeFileSync } from "node:fs";
    const { signal } = new AbortController();
    runProcessGroup(["sh", "-c", "setsid sleep 600 & echo $! > ready; wait"], {}, { end: signal, interrupt: signal, timeLeftMs: () => ${leftMs} });
    writeFileSync("started", "");`;
  writeFileSync(path("main.mjs"), source);
  const parent = spawnProcess(process.execPath, ["main.mjs"], { cwd: path(""), stdio: "ignore" });
  onTestFinished(() => void parent.kill("SIGKILL"));
  await waitUntilReady();
  await eventually(() => readFileSync(path("started")));
  expect(isRunning(path("ready"))).toBe(true);
  parent.child.kill(name);
  await eventually(() => expect(isRunning(path("ready"))).toBe(false));
});
