import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Client } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { openLevelStore } from "@quorate/store-level";
import { describe, expect, it } from "vitest";
import { sameUrlFlags, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { createProject, timeoutFlags } from "./support/release.ts";

/** The methods of LevelDB that the test calls. */
interface Database {
  get(key: Buffer): Promise<Buffer>;
  put(key: Buffer, record: Buffer): Promise<void>;
  del(key: Buffer): Promise<void>;
  compactRange(start: Buffer, end: Buffer): Promise<void>;
  snapshot(): { close(): Promise<void> };
}

/** The store package of release 0.6.0, with the internals that let the test choose when LevelDB compacts. */
interface ReleasedStore {
  readonly openLevelStore: typeof openLevelStore;
  readonly Engine: { open(options: object): Promise<{ database: Database; close(): Promise<void> }> };
  readonly kinds: { readonly register: number };
  readonly encodeTextKey: (kind: number, text: string) => Buffer;
  readonly belowAllKeys: Buffer;
  readonly aboveAllKeys: Buffer;
}

/** The lowest limit that LevelDB accepts for the size of a table. */
const tableBytesMax = 1024 ** 2;
const [key, register] = ["order", "kv/order"];
const oldValue = "old value";
/** Fills a table, so that a compaction starts the next table with the old value. */
const newValue = "new value".padEnd(tableBytesMax);
const flags = [...timeoutFlags, `--max-value-bytes=${2 * tableBytesMax}`];
const warning =
  "healed 1 record that release 0.6.0 or earlier had misplaced in LevelDB; " +
  `this store may have returned old values of "${register}"`;

async function importStore(project: string): Promise<ReleasedStore> {
  const dist = join(project, "node_modules/@quorate/store-level/dist");
  const files = ["index.js", "engine.js", "records/record.js", "disk-space/reclaim.js"];
  const modules = await Promise.all(files.map((file) => import(pathToFileURL(join(dist, file)).href)));
  const store: ReleasedStore = Object.assign({}, ...modules);
  return store;
}

async function withDatabase<Result>(
  { Engine }: ReleasedStore,
  directory: string,
  use: (database: Database) => Promise<Result>,
): Promise<Result> {
  const plan = { writeBufferBytes: 8 * tableBytesMax, tableBytesMax };
  const engine = await Engine.open({ directory, path: directory, plan });
  try {
    return await use(engine.database);
  } finally {
    await engine.close();
  }
}

/** Writes both records again, and leaves the old one on level 1, above the new one on level 2 (R51). */
async function misplace(
  database: Database,
  { belowAllKeys, aboveAllKeys }: ReleasedStore,
  storedKey: Buffer,
  records: { readonly older: Buffer; readonly newer: Buffer },
): Promise<void> {
  const compact = (at: Buffer): Promise<void> => database.compactRange(at, at);
  await database.put(storedKey, records.older);
  await database.compactRange(belowAllKeys, aboveAllKeys);
  // A table that overlaps no other is flushed to level 2. The first lets the last compaction reach that level, and the
  // second keeps LevelDB from adding the table of the old record to it.
  const ends = [belowAllKeys, aboveAllKeys];
  for (const end of ends) {
    await database.del(end);
    await compact(end);
  }

  const snapshot = database.snapshot();
  for (const end of ends) await database.del(end);
  await database.put(storedKey, records.newer);
  await compact(storedKey);
  await snapshot.close();
  // Level 1 is now [belowAllKeys … newer] [older … aboveAllKeys]. This moves only the first table down.
  await compact(belowAllKeys);
}

function withClientOf<Result>(cluster: Cluster, use: (client: Client) => Promise<Result>): Promise<Result> {
  return withClient({ endpoints: cluster.endpoints(), timeoutMs: hangMs }, use);
}

/** Reads the value without its padding, which would flood the output of a failed test. */
async function readValue(cluster: Cluster): Promise<string> {
  const entry = await withClientOf(cluster, (client) => client.get(key));
  return new TextDecoder().decode(entry?.value).trimEnd();
}

/** Leaves the stopped node `a`, from whose store release 0.6.0 reads the old value. Resolves with its directory. */
async function createDamagedNode(cluster: Cluster): Promise<string> {
  const project = await createProject("0.6.0");
  const script = join(project, "node_modules/@quorate/node/dist/main.js");
  const store = await importStore(project);
  const directory = join(cluster.directory, "a");
  const storedKey = store.encodeTextKey(store.kinds.register, register);
  const write = async (value: string, startFlags: readonly string[]): Promise<Buffer> => {
    await cluster.start("a", startFlags, { script });
    await withClientOf(cluster, (client) => client.put(key, value));
    await cluster.node("a").stop();
    return await withDatabase(store, directory, (database) => database.get(storedKey));
  };
  const records = {
    older: await write(oldValue, ["--form"]),
    newer: await write(newValue, sameUrlFlags(cluster, "a")),
  };
  await withDatabase(store, directory, (database) => misplace(database, store, storedKey, records));

  // Read without a node, which could write the old value back. That damage cannot be healed.
  const reader = store.openLevelStore({ directory });
  await reader.open();
  const [stale] = await reader.get([register]);
  await reader.close();
  expect(/(?:old|new) value/.exec(new TextDecoder().decode(stale?.value))?.[0]).toBe(oldValue);
  return directory;
}

describe("a store in which release 0.6.0 has misplaced the newest value of a key", () => {
  it("is healed by a current node, which logs the key and serves that value", async () => {
    await withEmptyCluster({ flags }, async (cluster) => {
      await createDamagedNode(cluster);
      await cluster.start("a", sameUrlFlags(cluster, "a"));

      expect(await readValue(cluster)).toBe("new value");
      const findWarning = () => /\{.*"msg":"healed .*\}/.exec(cluster.logs())?.[0];
      await eventually("the warning to be logged", () => findWarning() !== undefined);
      expect(JSON.parse(findWarning() ?? "")).toMatchObject({
        level: 40,
        msg: warning,
        records: [{ kind: "register", key: register, wasStale: true }],
      });
    });
  });

  it("is rescued with a warning that names the key, and the backup has that value", async () => {
    await withEmptyCluster({ flags }, async (cluster) => {
      const directory = await createDamagedNode(cluster);
      const file = join(cluster.directory, "rescued");

      const { code, stdout, stderr } = await quorate(["rescue", directory, "--unsafe", "--out", file, "-w", "json"]);
      expect(code).toBe(0);
      expect(JSON.parse(stdout).directories).toMatchObject([{ healed: [{ key: register, wasStale: true }] }]);
      expect(stderr).toContain(`${directory}: ${warning}`);
      await cluster.start("b", ["--form", "--restore", file]);
      expect(await readValue(cluster)).toBe("new value");
    });
  });
});
