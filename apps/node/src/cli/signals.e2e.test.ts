import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { spawnProcess } from "@quorate/harness";
import { describe, expect, it, onTestFinished } from "vitest";

/** A process that supervises a script as `lock` or `watch` does. */
const supervisor = `import { writeFileSync } from "node:fs";
  import { execute, createInterruptSignal, runProcessGroup } from ${JSON.stringify(new URL("execute.ts", import.meta.url).href)};
  const [mode, program] = [process.argv[2], ["sh", "job.sh"]];
  const lock = () => {
    const [stop, end, interrupt] = [createInterruptSignal(), new AbortController(), new AbortController()];
    stop.onabort = () => (stop.reason === "SIGINT" ? interrupt : end).abort();
    return runProcessGroup(program, {}, { end: end.signal, interrupt: interrupt.signal, timeLeftMs: () => 600_000, isForeground: mode === "foreground" });
  };
  const ended = mode === "watch" ? execute(program, {}, new Uint8Array()) : lock();
  writeFileSync("started", "");
  process.exitCode = await ended;`;

/** Logs the signals that it gets, and exits with 3 once the file `finish` exists. */
const job = `for name in TERM INT USR1 USR2; do trap "echo $name >> log" $name; done
  echo $$ > pid
  while [ -e job.sh ] && [ ! -e finish ]; do sleep 0.02; done
  exit 3`;

async function startSupervisor(mode: "group" | "foreground" | "watch") {
  const cwd = mkdtempSync(join(tmpdir(), "signals-"));
  const write = (name: string, text = "") => writeFileSync(join(cwd, name), text);
  const read = (name: string) => readFileSync(join(cwd, name), "utf8");
  write("main.mjs", supervisor);
  write("job.sh", job);
  const { child: parent, exited } = spawnProcess(process.execPath, ["main.mjs", mode], { cwd, stdio: "ignore" });
  const exit = exited.then(({ code, signal }) => code ?? signal);
  onTestFinished(() => {
    parent.kill("SIGKILL");
    rmSync(cwd, { recursive: true });
  });
  await eventually(() => expect(read("started") + read("pid")).toMatch(/\n$/));
  const stat = `/proc/${read("pid").trim()}/stat`;
  return {
    parent,
    isRunning: () => existsSync(stat) && !readFileSync(stat, "utf8").includes(") Z "),
    logged: (...names: string[]) => eventually(() => expect(read("log").trim().split("\n")).toEqual(names)),
    finish: () => {
      write("finish");
      return exit;
    },
  };
}

describe("a command that `quorate lock` runs", () => {
  it.each([
    ["SIGTERM", "group"],
    ["SIGHUP", "foreground"],
    ["SIGQUIT", "group"],
  ] as const)("can finish its cleanup even if %s is sent twice (%s mode)", async (name, mode) => {
    const { parent, logged, finish } = await startSupervisor(mode);
    parent.kill(name);
    await logged("TERM");
    parent.kill(name);
    expect(await finish()).toBe(3);
  });

  it("receives each SIGINT exactly once, and a subsequent SIGTERM", async () => {
    const { parent, logged, finish } = await startSupervisor("group");
    parent.kill("SIGINT");
    await logged("INT");
    parent.kill("SIGINT");
    await logged("INT", "INT");
    parent.kill("SIGTERM");
    await logged("INT", "INT", "TERM");
    expect(await finish()).toBe(3);
  });

  it("receives forwarded SIGUSR1 and SIGUSR2", async () => {
    const { parent, logged, finish } = await startSupervisor("group");
    parent.kill("SIGUSR2");
    await logged("USR2");
    parent.kill("SIGUSR1");
    await logged("USR2", "USR1");
    expect(await finish()).toBe(3);
  });

  it("is killed when its supervisor is killed, also with --foreground", async () => {
    const { parent, isRunning } = await startSupervisor("foreground");
    expect(isRunning()).toBe(true);
    parent.kill("SIGKILL");
    await eventually(() => expect(isRunning()).toBe(false));
  });
});

it("watch forwards SIGTERM to its command and waits for it to exit", async () => {
  const { parent, logged, finish, isRunning } = await startSupervisor("watch");
  parent.kill("SIGTERM");
  await logged("TERM");
  expect([parent.exitCode, parent.signalCode]).toEqual([null, null]);
  expect([await finish(), isRunning()]).toEqual(["SIGTERM", false]);
});
