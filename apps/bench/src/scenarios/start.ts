import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { createTempDirectory, startNode } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { importClient } from "../client-module.ts";
import { toStoreNode } from "../clusters/cluster.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { type Keys, VALUE_BYTES } from "../generators/load.ts";
import { formatKey } from "../generators/loops.ts";
import type { Log, Suite } from "../suite.ts";
import { type System, resolveSystem } from "../systems.ts";

/** The data directory of a stopped single-node cluster. */
interface Store {
  readonly directory: string;
  /** The flags that start the node at its address. */
  readonly flags: readonly string[];
  readonly keys: Keys;
}

/**
 * Starts a node twice on a copy of a store that the system `writer` has written. The first start includes the work that
 * follows an upgrade. All systems get the same store, because its layout affects the result.
 */
export function startSuite(count: number, writer: string): Suite {
  let written: Promise<Store> | undefined;
  return {
    cells: [{ id: "storage/start", title: `the first and second start of a node with ${count} keys from ${writer}` }],
    supports: ["quorate"],
    reusesClusters: true,
    timing: ({ repetitions }) => ({ repetitions: Math.min(repetitions, 4), jitWarmUpMs: 0 }),
    async deploy({ system, log, onClose }) {
      const store = await (written ??= writeStore(resolveSystem(writer, log), count, log));
      const { path, remove } = createTempDirectory("start");
      onClose(remove);
      const copy = { ...store, directory: join(path, "n1") };
      return {
        async measure() {
          await rm(copy.directory, { recursive: true, force: true });
          await cp(store.directory, copy.directory, { recursive: true });
          const firstStartMs = await measureStart(system, copy);
          return { metrics: { firstStartMs, secondStartMs: await measureStart(system, copy) }, errors: {} };
        },
      };
    },
  };
}

/** The directory is removed when the process exits. */
async function writeStore(system: System, count: number, log: Log): Promise<Store> {
  log(`writing ${count} keys with ${system.name}`);
  const directory = join(createTempDirectory("store").path, "n1");
  const [flags, keys] = [["--listen-url", `http://127.0.0.1:${await freePort()}`], { prefix: "start", count }];
  const node = await startNode({ name: "n1", directory, flags: ["--form", ...flags], script: system.script });
  try {
    const driver = driverOptions(system, "session", [toStoreNode(node, node.info.grpcUrl, node.info.httpUrl)]);
    await using generator = await startGenerator([driver]);
    await generator.preload(keys, VALUE_BYTES);
  } finally {
    await node.stop();
  }
  return { directory, flags, keys };
}

/** Returns the time from the start of the process until it has answered a get, and stops it. */
async function measureStart({ script, clientModule }: System, { directory, flags, keys }: Store): Promise<number> {
  const { connect } = await importClient(clientModule);
  const startedAtMs = performance.now();
  const node = await startNode({ name: "n1", directory, flags, script });
  const client = connect({ endpoints: [node.info.grpcUrl], timeoutMs: hangMs });
  try {
    const key = formatKey(keys, keys.count - 1);
    if ((await client.get(key)) === undefined) throw new Error(`${key} is missing after the start`);
    return performance.now() - startedAtMs;
  } finally {
    client.close();
    await node.stop();
  }
}
