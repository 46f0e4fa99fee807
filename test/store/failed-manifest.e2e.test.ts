import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, runCommand, spawnProcess } from "@quorate/harness";
import { openLevelStore } from "@quorate/store-level";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../tools/workspace.ts";
import { requireProgram } from "../support/programs.ts";

const prelude = `
  import { existsSync, readFileSync, writeFileSync, writeSync } from "node:fs";
  import { createRequire } from "node:module";
  import { setTimeout as sleep } from "node:timers/promises";
  const { openLevelStore } = await import(${JSON.stringify(join(root, "packages/store-level/src/index.ts"))});
  // The table size of a small disk keeps the case short.
  const binding = createRequire(${JSON.stringify(join(root, "packages/store-level/package.json"))})("classic-level/binding"), { db_open } = binding;
  binding.db_open = (context, path, options) => db_open(database = context, path, { ...options, maxFileSize: 2 ** 20 });
  let database, store, counter;
  const reopen = async (mebibytes) => {
    await store?.close();
    counter = (await (store = openLevelStore({ directory: process.argv[1], writeBufferBytesMax: mebibytes * 2 ** 20 })).open()).sequence;
  };
  const put = async (key) => {
    const ballot = { epoch: 1, counter: ++counter, proposer: "p" };
    writeSync(1, await store.write({ registers: [[key, { promised: ballot, accepted: ballot, value: new Uint8Array(2 ** 17) }]], meta: [], counter, registersTotal: counter }) + "\\n");
  };
  const log = () => readFileSync(process.argv[1] + "/LOG", "utf8");
  const until = async (condition) => { while (!condition()) await sleep(10); };
  const isCompacting = () => /Compacting(?![^]*compacted to)/.test(log());
  // LevelDB compacts level 0 from four tables, and level 1 from 10 MiB.
  const needsCompaction = () => {
    const [, zero, one] = binding.db_get_property(database, "leveldb.sstables").split(/^--- level.*/m).map((level) => level.match(/(?<=^ \\d+:)\\d+/gm) ?? []);
    return zero.length >= 4 || one.reduce((sum, bytes) => sum + Number(bytes), 0) >= 10 * 2 ** 20;
  };`;
// Fills level 2, and leaves a log of 15 MiB whose recovery starts a series of compactions from level 1.
const loader = `${prelude}
  const scatter = async (count) => { while (count-- > 0) await put("z" + (counter * 7919) % 1000); };
  await reopen(4); await scatter(188);
  await reopen(0.25); await until(() => !needsCompaction() && !isCompacting());
  await reopen(16); await scatter(120);
  await store.close();`;
const writer = `${prelude}
  await reopen(0.25);
  const arm = () => writeFileSync(process.env.ARMED, "");
  await until(() => log().split(/Compacting \\d+@1/).length > 3);
  for (let writes = 0; writes < 3; writes++) await put("a" + counter);
  arm();
  await until(() => !existsSync(process.env.ARMED) && !isCompacting());
  await put("last");
  await store.close();`;

async function runScript(script: string, directory: string, env: Record<string, string> = {}): Promise<string> {
  const args = ["--conditions=@quorate/source", "--input-type=module", "--eval", script, directory];
  const child = spawnProcess(process.execPath, args, { env });
  onTestFinished(async () => void (await child.kill()));
  await child.waitForExit();
  return child.stdout();
}

it("every start recovers all writes after a flush inside a compaction has failed to write the manifest", async (context) => {
  const folder = createTempDirectory("failed-manifest").path;
  const [shim, base] = [join(folder, "shim.so"), join(folder, "base")];
  const source = join(import.meta.dirname, "failed-manifest.c");
  const compiled = await runCommand(requireProgram(context, "cc"), ["-shared", "-fPIC", "-o", shim, source, "-ldl"]);
  expect(compiled).toMatchObject({ code: 0 });
  await runScript(loader, base);
  for (const fault of ["ENOSPC", "EMFILE", "EIO"]) {
    const [directory, armed] = [join(folder, fault), join(folder, `${fault}.armed`)];
    cpSync(base, directory, { recursive: true });
    const output = await runScript(writer, directory, { LD_PRELOAD: shim, FAULT: fault, ARMED: armed });
    expect(existsSync(armed), `${fault} is still armed`).toBe(false);
    const acknowledged = Number(output.trim().split("\n").at(-1));
    for (let start = 0; start < 2; start++) {
      const store = openLevelStore({ directory });
      const { sequence } = await store.open();
      await store.close();
      expect(sequence, fault).toBeGreaterThanOrEqual(acknowledged);
    }
  }
});
