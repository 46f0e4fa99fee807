import { join } from "node:path";
import { createTempDirectory, spawnProcess } from "@quorate/harness";
import { openLevelStore } from "@quorate/store-level";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../tools/workspace.ts";
import { requireProgram } from "../support/programs.ts";

const keys = Array.from({ length: 50 }, (_, index) => `key ${index}`);
const storePackage = JSON.stringify(join(root, "packages/store-level/package.json"));

/** Prints the number of each acknowledged batch, while range compactions run without a pause. */
const writer = `
  import { writeSync } from "node:fs";
  import { createRequire } from "node:module";
  import { openLevelStore } from ${JSON.stringify(join(root, "packages/store-level/src/index.ts"))};
  const { prototype } = createRequire(${storePackage})("classic-level").ClassicLevel;
  const { open } = prototype;
  let level;
  prototype.open = function (...args) { return open.apply((level = this), args); };
  const store = openLevelStore({ directory: process.argv[1] });
  let { sequence } = await store.open();
  const compact = () => level.compactRange(Buffer.of(0), Buffer.of(255)).catch(() => {}).then(() => setImmediate(compact));
  compact();
  for (let count = 0; count < 200; count++) {
    const ballot = { epoch: 1, counter: sequence + 1, proposer: "p" };
    const register = { promised: ballot, accepted: ballot, value: Buffer.alloc(100_000) };
    const registers = [["key " + (sequence % ${keys.length}), register]];
    sequence = await store.write({ registers, meta: [], counter: 0, registersTotal: 0 });
    writeSync(1, sequence + "\\n");
  }
  process.exit();`;

// LevelDB can crash the process in this situation.
it.for(["ENOSPC", "EIO"])(
  "a restart recovers every write after a sync fails with %s during a compaction",
  async (code, context) => {
    const strace = requireProgram(context, "strace");
    const folder = createTempDirectory("failed-sync").path;
    const directory = join(folder, "store");
    for (let run = 0; run < 5; run++) {
      const fault = ["-f", "-qq", "-e", "trace=fdatasync", "-e", `inject=fdatasync:error=${code}:when=${20 + run}+20`];
      const node = [
        process.execPath,
        "--conditions=@quorate/source",
        "--input-type=module",
        "--eval",
        writer,
        directory,
      ];
      const child = spawnProcess(strace, [...fault, ...node]);
      onTestFinished(async () => void (await child.kill()));
      await child.waitForExit();
      expect(child.stderr()).toContain("(INJECTED)");
      const acknowledged = Number(child.stdout().split("\n").at(-2) ?? 0);
      const store = openLevelStore({ directory });
      const { sequence } = await store.open();
      const found = await store.get(keys);
      await store.close();
      expect(sequence).toBeGreaterThanOrEqual(Math.max(1, acknowledged));
      const lastWrites = keys.map((_, at) =>
        at < sequence ? sequence - ((sequence - 1 - at) % keys.length) : undefined,
      );
      expect(found.map((register) => register?.accepted.counter)).toEqual(lastWrites);
    }
  },
);
