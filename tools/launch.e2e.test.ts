import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnProcess } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { run } from "./run.ts";
import { root } from "./workspace.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-launch-")));
const launcher = join(root, "tools/launch.ts");

beforeAll(() => {
  writeFileSync(
    join(folder, "echo.mjs"),
    `process.stdout.write(JSON.stringify([process.cwd(), process.argv.slice(2)]) + "\\n");
     process.stdin.on("data", (data) => process.stdout.write(data)).on("end", () => process.exit(7));`,
  );
  writeFileSync(join(folder, "flags.mjs"), "console.log(JSON.stringify(process.execArgv));");
  writeFileSync(
    join(folder, "wait.mjs"),
    // The clock stands still, so that two signals count as simultaneous on any host.
    `Date.now = () => 1_000;
     process.on("SIGTERM", () => process.stdout.write("term\\n"));
     process.on("SIGWINCH", () => process.exit(42));
     setInterval(() => {}, 1_000);
     process.stdout.write("ready\\n");`,
  );
});

afterAll(() => rmSync(folder, { recursive: true }));

describe("the launcher", () => {
  it("passes arguments, stdin, stdout and the exit code through, and runs in the caller's directory", async () => {
    const ended = await run(process.execPath, [launcher, join(folder, "echo.mjs"), "a b", "$HOME", "--x=it's"], {
      deadlineMs: hangMs,
      env: { INIT_CWD: folder },
      input: "some input\n",
    });
    expect(ended).toEqual({
      code: 7,
      output: ended.stdout,
      stdout: `${JSON.stringify([folder, ["a b", "$HOME", "--x=it's"]])}\nsome input\n`,
    });
  });

  it.each([
    ["the default V8 heap flags", "", ["--max-semi-space-size=64", "--no-allocation-site-pretenuring"]],
    ["no heap flags if NODE_OPTIONS sets the semi-space size", "--max-semi-space-size=8", []],
  ])("runs a script with %s", async (_, options, flags) => {
    const env = { NODE_OPTIONS: options };
    const ended = await run(process.execPath, [launcher, join(folder, "flags.mjs")], { deadlineMs: hangMs, env });
    // The launcher, which merges signals, is passed on in case the script re-executes itself.
    const all = [...flags, "--no-turbo-fast-api-calls", "--require", launcher];
    expect([ended.code, ended.stdout]).toEqual([0, `${JSON.stringify(all)}\n`]);
  });

  it.each([
    ["process,`platform`,{value:`win32`}", "the repository's scripts need Linux or macOS; on Windows, use WSL"],
    ["process.versions,`node`,{value:`26.13.1`}", "Node.js must be 26.14 or later, got 26.13.1"],
  ])("refuses an unsupported platform (%#)", async (property, message) => {
    const args = [
      `--import=data:text/javascript,Object.defineProperty(${property})`,
      launcher,
      join(folder, "flags.mjs"),
    ];
    const ended = await run(process.execPath, args, { deadlineMs: hangMs });
    expect([ended.code, ended.output]).toEqual([1, `quorate: ${message}\n`]);
  });

  it.each([
    ["forwards a signal to the script, which determines the exit code", false],
    ["delivers a signal once when the terminal and npm both send it", true],
  ])("%s", async (_, isRepeated) => {
    const script = spawnProcess(process.execPath, [launcher, join(folder, "wait.mjs")]);
    await script.waitFor(/ready/);
    script.child.kill("SIGTERM");
    await script.waitFor(/term/);
    if (isRepeated) script.child.kill("SIGTERM");
    expect([(await script.kill("SIGWINCH")).code, script.stdout()]).toEqual([42, "ready\nterm\n"]);
  });
});
