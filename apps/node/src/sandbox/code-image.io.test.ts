// @isolated: kills all machine processes
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { eventually, hangMs } from "@quorate/harness/wait";
import { FailureLog } from "@quorate/services/actors/transitions/failure-log";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { killMachineProcesses } from "./machine-process.ts";
import { Runner } from "./runner.ts";

type Files = Readonly<Record<string, string>>;

const machineSource = (top: string, output: string): string => `import { defineMachine } from "@quorate/machine";
import { createRequire } from "node:module";
const require = createRequire(import.meta.url);
${top}
export default defineMachine({ name: "shop", initial: 0, transitions: {
  buy: { apply: (state) => ({ state, output: ${output} }) },
  crash: { apply: () => process.kill(process.pid, "SIGKILL") },
} });`;

const shop = (price: number): Files => ({
  "shop.ts": machineSource(
    `import esm from "esm"; import { cjs } from "cjs"; import linked from "linked"; import json from "./price.json";
     let optional = 100; try { optional = require("optional"); } catch {}`,
    `[esm, cjs, linked, json, optional, require("lazy"), require("./computed" + ".cjs")]`,
  ),
  "price.json": `${price}`,
  "computed.cjs": `module.exports = ${price};`,
  "workspace/index.js": `module.exports = ${price};`,
  "node_modules/esm/package.json": `{ "type": "module", "exports": "./${price}.js" }`,
  [`node_modules/esm/${price}.js`]: `export default ${price};`,
  "node_modules/cjs/package.json": price === 100 ? "{}" : '{ "type": "module" }',
  "node_modules/cjs/index.js": 'module.exports = require("./inner");',
  "node_modules/cjs/inner.js": 'exports.cjs = require("./price.json");',
  "node_modules/cjs/price.json": `${price}`,
  "node_modules/lazy/index.js": 'module.exports = require("./price");',
  "node_modules/lazy/price.json": `${price}`,
});

async function open(files: Files) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-image-")));
  const remove = (name = "") => rmSync(join(folder, name), { recursive: true, force: true });
  onTestFinished(() => remove());
  const write = (contents: Files): void => {
    for (const [name, text] of Object.entries(contents)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
  };
  mkdirSync(join(folder, "node_modules"));
  symlinkSync("../workspace", join(folder, "node_modules/linked"));
  write(files);
  const logged: string[] = [];
  const log = pino({ level: "warn" }, { write: (line) => void logged.push(line) });
  const failureLog = new FailureLog(realClock, log);
  const runner = await Runner.open({
    files: [join(folder, "shop.ts")],
    timeoutMs: hangMs,
    operationMs: hangMs,
    log,
    failureLog,
  });
  onTestFinished(() => void runner.releaseIfIdle());
  const run = async (transition: string, isForwarded = false) => {
    const subject = { machine: "shop", id: "a", isForwarded, submittedAt: performance.now() };
    return (await runner.run(subject, { state: undefined, version: 1 }, [[transition]]))[0];
  };
  return { runner, run, write, remove, logged };
}

it("a restarted sandbox runs the loaded code after its packages are upgraded or removed", async () => {
  const { runner, run, write, remove, logged } = await open(shop(100));
  const changes = [
    () => write({ "node_modules/lazy/price.json": "200" }),
    () => write({ ...shop(200), "node_modules/optional/index.js": "module.exports = 200;" }),
    remove,
  ];
  for (const change of changes) {
    change();
    expect(await run("buy")).toEqual({ kind: "applied", output: "[100,100,100,100,100,100,100]" });
    runner.releaseIfIdle();
  }
  expect(logged).toEqual([expect.stringContaining("computed.cjs on demand")]);
});

it("the fingerprint covers loaded and lazily required packages, but not their location", async () => {
  const fingerprintWith = async (changed: Files) => {
    const { runner } = await open({ ...shop(100), ...changed });
    runner.releaseIfIdle();
    return runner.machines[0]?.fingerprint;
  };
  const original = await fingerprintWith({});
  expect(await fingerprintWith({})).toBe(original);
  expect(await fingerprintWith({ "node_modules/cjs/price.json": "200" })).not.toBe(original);
  expect(await fingerprintWith({ "node_modules/lazy/price.json": "200" })).not.toBe(original);
});

it("a changed native addon is reported as a failure to start until it is restored, but a crash is not", async () => {
  const source = machineSource('try { require("./addon.node"); } catch {}', "1");
  const { runner, run, write } = await open({ "shop.ts": source, "addon.node": "old" });
  expect(await run("crash")).toMatchObject({ isUntried: false });
  expect(runner.failure()).toBeUndefined();
  write({ "addon.node": "new" });
  await killMachineProcesses();
  await eventually(() => expect(runner.failure()).toContain("addon.node was changed or removed"));
  expect(await run("buy")).toMatchObject({ isUnavailable: true, isUntried: true });
  expect(await run("buy", true)).toBeUndefined();
  write({ "addon.node": "old" });
  await eventually(() => expect(runner.failure()).toBeUndefined());
  expect(await run("buy")).toMatchObject({ output: "1" });
});
