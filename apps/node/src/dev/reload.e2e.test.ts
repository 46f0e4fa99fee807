import { existsSync, renameSync, rmSync } from "node:fs";
import { eventually } from "@quorate/harness/wait";
import { newestLevel } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { DevProcess, Project } from "./dev-process.test-support.ts";

const header = 'import { defineMachine } from "@quorate/machine";';

/** A machine file whose transition `label` returns the value of an expression. `before` starts on line 2. */
function labelledMachineSource(label: string, before = "", name = "m"): string {
  return `${header}\n${before}
    export const ${name} = defineMachine({ name: "${name}", initial: 0, transitions: {
      label: { apply: (state: number) => ({ state: state + 1, output: ${label} }) } } });`;
}

const importing = labelledMachineSource("label", 'import { label } from "./lib/label";');
const labelModuleSource = (text: string): string => `export const label: string = "${text}";`;
const expectLabel = (dev: DevProcess, text: string) =>
  eventually(async () => expect(await dev.execute("m/1", "label")).toBe(text));

describe("quorate dev", () => {
  it("prints its URLs, runs at the newest format level, and removes its data and child processes after Ctrl-C", async () => {
    const dev = await new Project({ "m.ts": labelledMachineSource('"a"') }).startDev("m.ts");
    expect(dev.bannerValue("Live")).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/ui\/#live$/);
    expect(await dev.execute("m/1", "label")).toBe("a");
    expect((await dev.client.status(dev.bannerValue("gRPC"))).level).toBe(newestLevel);
    const traces = [dev.bannerValue("Data"), ...dev.childPids().map((pid) => `/proc/${pid}/cwd`)];
    expect(traces.map(existsSync)).toEqual([true, true, true]);
    expect(await dev.interrupt()).toBe(0);
    await eventually(() => expect(traces.filter(existsSync)).toEqual([]));
    expect(dev.output).not.toMatch(/warn|error/i);
  });

  it("keeps the data in --data-dir", async () => {
    const project = new Project({ "m.ts": labelledMachineSource("state") });
    for (const state of [0, 1]) {
      const dev = await project.startDev("m.ts", "--data-dir", "data");
      expect(await dev.execute("m/1", "label")).toBe(state);
      expect(await dev.interrupt()).toBe(0);
    }
  });

  it.each([
    [["dev"], "missing required argument 'file'"],
    [["dev", "typo.ts"], "typo.ts: no such file"],
    [["dev", "m.ts", "--listen-url", "http://0.0.0.0:0"], "--listen-url must be a loopback address"],
    [["dev", "m.ts", "--log-level", "loud"], "--log-level: must be one of"],
    [["--timeout", "1s", "dev", "m.ts"], '--timeout has no effect before the word "dev"'],
  ])("exits with 64 for the arguments %j", async (args, message) => {
    const dev = new DevProcess(new Project({ "m.ts": labelledMachineSource("1") }).directory, args);
    expect(await dev.exitCode).toBe(64);
    expect(dev.output).toContain(message);
  });

  it("reloads after an imported file is overwritten, renamed or re-created, and stops the processes of replaced code", async () => {
    const project = new Project({ "m.ts": importing, "lib/label.ts": labelModuleSource("first") });
    const dev = await project.startDev("m.ts");
    project.write("lib/label.ts", labelModuleSource("in place"));
    await expectLabel(dev, "in place");
    project.write("lib/label.tmp", labelModuleSource("renamed"));
    renameSync(project.path("lib/label.tmp"), project.path("lib/label.ts"));
    await expectLabel(dev, "renamed");
    rmSync(project.path("lib"), { recursive: true });
    project.write("lib/label.ts", labelModuleSource("re-created"));
    await expectLabel(dev, "re-created");
    for (let save = 1; save <= 20; save++) {
      project.write("lib/label.ts", labelModuleSource(`save ${save}`));
      await dev.execute("m/1", "label");
    }
    await expectLabel(dev, "save 20");
    expect(dev.output).not.toContain("error");
    await eventually(() => expect(dev.childPids().length).toBe(2));
  });

  it("starts with a broken file, and waits for missing modules and packages", async () => {
    const project = new Project({ "m.ts": `${header}\nexport default {;` });
    const dev = await project.startDev("m.ts");
    expect(dev.output).toMatch(/error: m\.ts: .* at m\.ts:2\n +no state machines are loaded yet/);
    expect(await dev.execute("m/1", "label")).toBe("UNKNOWN_MACHINE");
    project.write("m.ts", importing);
    await dev.waitForOutput("imported from m.ts:2");
    project.write("lib/label.ts", '\n\nexport { label } from "labels";');
    await dev.waitForOutput("Cannot find package 'labels' imported from lib/label.ts:3");
    project.write("node_modules/labels/index.js", 'export const label = "installed";');
    project.write("node_modules/labels/package.json", '{ "type": "module", "exports": "./index.js" }');
    await expectLabel(dev, "installed");
  });

  it("prints the file and line of a load error, and keeps the previous code", async () => {
    const project = new Project({
      "m.ts": importing,
      "lib/label.ts": labelModuleSource("good"),
      "lib/plain.mjs": "\n\n\nlet = = 1;",
    });
    const dev = await project.startDev("m.ts");
    const types = "interface Moved {\n  lines: true;\n}\n";
    for (const [content, expected] of [
      [`${types}export const label = ;`, "at lib/label.ts:4"],
      [`${types}${labelModuleSource("bad")}\nthrow new Error("no luck");`, "no luck at lib/label.ts:5"],
      [`${types}${header}\n${labelModuleSource("bad")}\ndefineMachine({ name: "" });`, "at lib/label.ts:6"],
      [`${labelModuleSource("bad")} import "./plain.mjs";`, "at lib/plain.mjs:4"],
      ["export const other = 1;", "export named 'label' at m.ts:2"],
      [`${types}${labelModuleSource("bad")}\nfor (;;);`, "limit of 5s; check for an endless loop at lib/label.ts:5"],
    ] as const) {
      project.write("lib/label.ts", content);
      await dev.waitForOutput(`${expected}\n         the previous code keeps running`);
      expect(await dev.execute("m/1", "label")).toBe("good");
    }
    await eventually(() => expect(dev.childPids().length).toBe(2));
  });

  it("abandons a load that hangs when the file is saved again", async () => {
    const project = new Project({ "m.ts": labelledMachineSource('"a"') });
    const dev = await project.startDev("m.ts");
    project.write("m.ts", labelledMachineSource('"b"', 'console.log("looping"); for (;;);'));
    await dev.waitForOutput("looping");
    project.write("m.ts", labelledMachineSource('"c"'));
    await expectLabel(dev, "c");
    expect(dev.output).not.toContain("error");
    await eventually(() => expect(dev.childPids().length).toBe(2));
  });

  it("restarts a machine process with the last good code, even if its files are broken or deleted", async () => {
    const project = new Project({
      "m.ts": importing,
      "lib/label.ts": `import a from "./a.json"; import { b } from "./b.mjs"; import c from "./c.cjs";
        export const label = a + b + c;`,
      "lib/a.json": '"a"',
      "lib/b.mjs": 'export const b = "b";',
      "lib/c.cjs": 'module.exports = require("./d.cjs");',
      "lib/d.cjs": 'module.exports = "c";',
    });
    const dev = await project.startDev("m.ts");
    const damages = [
      () => project.write("lib/b.mjs", "{"),
      () => ["lib", "m.ts"].map((name) => rmSync(project.path(name), { recursive: true })),
    ];
    for (const damage of damages) {
      damage();
      await dev.waitForOutput("the previous code keeps running");
      const killed = dev.childPids();
      for (const pid of killed) process.kill(pid, "SIGKILL");
      await eventually(() => expect(dev.childPids().filter((pid) => killed.includes(pid))).toEqual([]));
      // If the spare was killed while it loaded, its start has failed, and calls get NOT_READY until the next one.
      await eventually(async () => expect(await dev.execute("m/1", "label")).not.toBe("NOT_READY"));
      expect(await dev.execute("m/1", "label")).toBe("abc");
    }
  });

  it("adds and removes machines, and keeps the instances of a removed one", async () => {
    const project = new Project({ "m.ts": labelledMachineSource("state") });
    const dev = await project.startDev("m.ts");
    await dev.execute("m/1", "label");
    project.write("m.ts", labelledMachineSource('"new"', "", "other"));
    await dev.waitForOutput("warning: m was removed");
    expect([await dev.execute("m/1", "label"), await dev.execute("other/1", "label")]).toEqual([
      "UNKNOWN_MACHINE",
      "new",
    ]);
    project.write("m.ts", labelledMachineSource("state"));
    await eventually(async () => expect((await dev.restRequest("status"))["machines"]).toEqual(["m"]));
    expect(await dev.execute("m/1", "label")).toBe(1);
  });

  it("applies each request exactly once, and keeps a watch open, while reloads migrate the state", async () => {
    // Each version keeps the count in its own field, so that code which runs on another version's state is noticed.
    const counterSource = (version: number): string => `${header}
      export default defineMachine({ name: "m", version: ${version}, initial: { v${version}: 0 },
        migrate: (state, from) => ({ v${version}: state["v" + from] }),
        transitions: { add: { apply: ({ v${version}: n }) => ({ state: { v${version}: n + 1 }, output: n + 1 }) } } });`;
    const project = new Project({ "m.ts": counterSource(1) });
    const dev = await project.startDev("m.ts");
    const outputs = [await dev.execute("m/1", "add")];
    const stream = await fetch(`${dev.bannerValue("REST")}/v1/watch?machine=m`);
    let events = "";
    const sink = new WritableStream<string>({ write: (text) => void (events += text) });
    stream.body
      ?.pipeThrough(new TextDecoderStream())
      .pipeTo(sink)
      .catch(() => undefined);
    let isDone = false;
    const callers = Array.from({ length: 24 }, async (_, index) => {
      const txn = {
        else: [{ execute: { machine: "m", id: "1", transition: "add" } }],
        compare: [{ machine: "m", id: "1", absent: true }],
      };
      while (!isDone) {
        if (index % 4 !== 0) outputs.push(await dev.execute("m/1", "add"));
        else {
          const response = JSON.stringify(await dev.restRequest("txn", txn));
          outputs.push(Number(/"output":(\d+)/.exec(response)?.[1]) || response);
        }
      }
    });
    for (const version of [2, 3, 4, 5, 6]) {
      project.write("m.ts", counterSource(version));
      await eventually(() => expect(events.includes(`"v${version}"`)).toBe(true));
    }
    isDone = true;
    await Promise.all(callers);
    expect(new Set(outputs.filter((output) => !Number.isInteger(output)))).toEqual(new Set());
    expect(outputs.toSorted((a, b) => Number(a) - Number(b))).toEqual(outputs.map((_, index) => index + 1));
    expect((await dev.restRequest("machines/m/1"))["state"]).toEqual({ v6: outputs.length });
  });

  it("warns if a reload changes the shape of the state or lowers the version", async () => {
    const machineSource = (version: number, initial: string): string => `${header}
      export default defineMachine({ name: "m", version: ${version}, initial: ${initial}, migrate: (state) => state,
        transitions: { touch: { apply: (state) => ({ state: { ...state, touched: true } }) } } });`;
    const project = new Project({ "m.ts": machineSource(3, "{ a: 0 }") });
    const dev = await project.startDev("m.ts");
    await dev.execute("m/1", "touch");
    project.write("m.ts", machineSource(3, "{ a: 0, lines: [] }"));
    await dev.waitForOutput(
      "(state.lines was added), but stored instances keep the old one. Set version: 4 and add migrate",
    );
    project.write("m.ts", machineSource(2, "{ a: 0 }"));
    await dev.waitForOutput("the version of m was lowered from 3 to 2");
    expect(await dev.execute("m/1", "touch")).toBe("MACHINE_OUTDATED");
  });
});
