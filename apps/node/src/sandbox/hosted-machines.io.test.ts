import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { FailureLog } from "@quorate/services/actors/transitions/failure-log";
import { pino } from "pino";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { MachineFiles } from "./machine-files.ts";

const source = `import { defineMachine } from "@quorate/machine";
const input = { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } };
const apply = (state) => ({ state });
export default defineMachine({ name: "m", initial: 0, version: 3, migrate: (state) => state, transitions: {
  wrap: { input, apply, migrateInput: (old, version) => [old ?? null, version] },
  drop: { apply, migrateInput: () => undefined },
  broken: { input, apply, migrateInput: () => { throw new Error("no"); } },
} });`;

it("the machine process migrates an input that was written for an earlier machine version", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-hosted-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "machine.mjs");
  writeFileSync(file, source);
  const log = pino({ level: "silent" });
  const machines = await new MachineFiles({
    files: [file],
    operationMs: hangMs,
    log,
    failureLog: new FailureLog(realClock, log),
  }).open();
  const checkInput = async (transition: string, input: unknown, version?: number) =>
    await machines.get("m")?.check("a", transition, input, version);
  expect(
    await Promise.all([
      checkInput("wrap", 5),
      checkInput("wrap", 5, 2),
      checkInput("wrap", undefined, 1),
      checkInput("drop", 5, 1),
      checkInput("broken", 5, 1),
    ]),
  ).toEqual([
    { kind: "ok", input: "5" },
    { kind: "ok", input: "[5,2]" },
    { kind: "ok", input: "[null,1]" },
    { kind: "ok" },
    { kind: "invalid-input", message: expect.stringContaining("migrateInput from version 1 threw") },
  ]);
});
