// @isolated: replaces globals
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pino } from "pino";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { MachineProcess } from "./machine-process.ts";
import { emptyImage } from "./code-image.ts";

/** Starts a machine process whose monitor thread first runs `inThread`. Its machine file creates `marker`, then runs `code`. */
function startMachineProcess(
  inThread: (marker: string) => string,
  code = "",
): { process: MachineProcess; marker: string } {
  const folder = mkdtempSync(join(tmpdir(), "quorate-monitor-"));
  const [preload, file, marker] = [join(folder, "preload.cjs"), join(folder, "machine.mjs"), join(folder, "loaded")];
  writeFileSync(preload, `if (!require("node:worker_threads").isMainThread) { ${inThread(JSON.stringify(marker))} }`);
  writeFileSync(file, `import fs from "node:fs"; fs.writeFileSync(${JSON.stringify(marker)}, ""); ${code}`);
  vi.stubEnv("NODE_OPTIONS", `--require=${preload}`);
  const process = new MachineProcess({
    files: [file],
    timeoutMs: hangMs,
    sources: emptyImage,
    log: pino({ level: "silent" }),
  });
  onTestFinished(() => {
    vi.unstubAllEnvs();
    process.kill();
    rmSync(folder, { recursive: true });
  });
  return { process, marker };
}

it("a machine process runs no user code if the thread that detects the node's death cannot start", async () => {
  const { process, marker } = startMachineProcess(() => 'throw new Error("no thread");');
  await expect(process.loaded).rejects.toThrow(
    "cannot start the thread that supervises machine code: Error: no thread",
  );
  expect(existsSync(marker)).toBe(false);
});

it("a machine process in an endless loop exits if the thread that detects the node's death fails", async () => {
  const failOnceLoaded = (marker: string) =>
    `setInterval(() => { if (require("node:fs").existsSync(${marker})) throw new Error("thread failed"); }, 10);`;
  const { process } = startMachineProcess(failOnceLoaded, "for (;;);");
  await expect(process.loaded).rejects.toThrow("the machine process exited unexpectedly");
});
