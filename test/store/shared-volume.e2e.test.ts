import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../tools/workspace.ts";

const user = 65_532;

/** Fills several tables as another user, and keeps the store open. */
const writer = `
  import { openLevelStore } from ${JSON.stringify(join(root, "packages/store-level/src/index.ts"))};
  process.umask(0o022);
  process.setgid(${user});
  process.setuid(${user});
  const store = openLevelStore({ directory: process.argv[1], writeBufferBytesMax: 65536 });
  await store.open();
  const ballot = { epoch: 1, counter: 1, proposer: "p" };
  for (let count = 0; count < 10; count++) {
    const registers = [["key " + count, { promised: ballot, accepted: ballot, value: Buffer.alloc(100_000) }]];
    await store.write({ registers, meta: [], counter: 0, registersTotal: count + 1 });
  }
  console.log("written");
  setInterval(() => {}, 1000);`;

it("a store in a volume that belongs to root and the process's group makes its files private", async (context) => {
  context.skip(process.getuid?.() !== 0, "needs root");
  const folder = createTempDirectory("shared-volume").path;
  const directory = join(folder, "volume");
  chmodSync(folder, 0o755);
  mkdirSync(directory);
  chownSync(directory, 0, user);
  chmodSync(directory, 0o2775);
  const args = ["--conditions=@quorate/source", "--input-type=module", "--eval", writer, directory];
  const child = spawnProcess(process.execPath, args);
  onTestFinished(async () => void (await child.kill()));
  await child.waitFor(/written/);
  const modeOf = (name: string): number => statSync(join(directory, name), { throwIfNoEntry: false })?.mode ?? 0;
  await eventually("private files", () => readdirSync(directory).every((name) => (modeOf(name) & 0o077) === 0));
  expect(readdirSync(directory).filter((name) => name.endsWith(".ldb"))).not.toEqual([]);
});
