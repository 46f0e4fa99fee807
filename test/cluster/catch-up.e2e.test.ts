import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { openLevelStore } from "@quorate/store-level";
import { decodeEnvelope } from "@quorate/replica/internal";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";

const KEYS = 20_000;
const SEEDERS = 256;
/** One in this many keys is deleted right before the member is added. */
const DELETED_EVERY = 100;
const PREFIX = "copied/";

it("a new member receives all values, revisions and deletions while clients write", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: longTimeoutFlags }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    const keys = Array.from({ length: KEYS }, (_, index) => `${PREFIX}${index}`);
    const deleted = new Set(keys.filter((_, index) => index % DELETED_EVERY === 0));
    const written = new Map<string, string>();
    const put = async (key: string, value: string) => {
      await client.put(key, value);
      written.set(key, value);
    };
    await mapConcurrently(keys, SEEDERS, (key) => put(key, `first of ${key}`));
    await mapConcurrently(deleted, SEEDERS, async (key) => {
      await client.delete(key);
      written.delete(key);
    });
    const joining = await cluster.start("n4", ["--standby"]);
    let isOver = false;
    const writing = (async () => {
      for (let index = 1; !isOver; index = (index + 7_919) % KEYS) {
        const key = keys[index] ?? "";
        if (!deleted.has(key)) await put(key, `second of ${key}`);
      }
    })();
    const phases: string[] = [];
    const { keysDone, bytesDone } = await client.addMember("n4", joining.info.grpcUrl, {
      onProgress: ({ phase }) => phases.push(phase),
    });
    isOver = true;
    await writing;
    // Progress is reported at least once per range.
    expect(phases.filter((phase) => phase === "CATCH_UP").length).toBeGreaterThan(10);
    expect(keysDone).toBeGreaterThanOrEqual(KEYS - deleted.size);
    expect(bytesDone).toBeGreaterThan(KEYS * "first of ".length);
    const reader = connect({ endpoints: cluster.endpoints("n4").slice(0, 1), timeoutMs: hangMs });
    await mapConcurrently(deleted, SEEDERS, async (key) => {
      expect(await reader.get(key), key).toBeUndefined();
    });
    for (const each of [client, reader]) each.close();
    await checkStore(cluster, written);
  });
});

/** Checks that the new member's own store has the latest value of every key, and none of the deleted keys. */
async function checkStore(cluster: Cluster, written: ReadonlyMap<string, string>): Promise<void> {
  const { directory } = cluster.node("n4");
  await Promise.all(cluster.runningNodes().map((node) => node.stop()));
  const store = openLevelStore({ directory });
  await store.open();
  const stored = new Map<string, string>();
  let after: string | undefined;
  for (;;) {
    const { entries, last } = await store.list(after, 1_000, 1_000_000);
    for (const [key, { value }] of entries) {
      const at = key.indexOf(PREFIX);
      const payload = at < 0 || value === undefined ? undefined : decodeEnvelope(value).payload;
      if (payload !== undefined) stored.set(key.slice(at), new TextDecoder().decode(payload));
    }
    after = entries.at(-1)?.[0];
    if (last) break;
  }
  await store.close();
  expect(stored.size).toBe(written.size);
  const wrong = [...written].filter(([key, value]) => stored.get(key)?.endsWith(value) !== true);
  expect(wrong).toEqual([]);
}
