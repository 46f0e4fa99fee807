import { mapConcurrently } from "@quorate/primitives";
import type { Replica } from "@quorate/replica";
import { formCluster, startTestCluster, testLimits } from "@quorate/replica/test-support/cluster.test-support";
import { realClock as clock } from "@quorate/replica/test-support/real-clock.test-support";
import { expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "./index.ts";
import { requireDefined, scratchDirectory, createTestStore } from "./level-store.test-support.ts";

const keysTotal = 10_000;
const names = ["a", "b", "c"];

/** Three members on LevelDB, in this process. */
async function startCluster(directories: readonly string[]): Promise<readonly Replica[]> {
  const limits = {
    change: { ...testLimits.change, reachMs: 5_000 },
    pageBytesMax: 1_024 * 1_024,
    pageEntriesMax: 1_000,
    pendingOperationsMax: 2 * keysTotal,
    roundMs: 2_000,
    backoffMinMs: 2,
    backoffMaxMs: 100,
    settleMs: 1_000,
    watchMs: 1_000,
  };
  const cluster = await startTestCluster([], Number(process.env["SEED"]), { limits });
  onTestFinished(() => cluster.close());
  for (const [index, name] of names.entries()) {
    await cluster.start(name, { store: openLevelStore({ directory: directories[index] ?? "" }), observe: () => {} });
  }
  await formCluster(cluster);
  return cluster.nodes.map(({ replica }) => replica);
}

it("a cluster on LevelDB garbage-collects 10,000 deleted keys, and keeps the promise floor across a reopen (R14)", async () => {
  const directories = await Promise.all(names.map(scratchDirectory));
  const replicas = await startCluster(directories);
  const deadline = clock.now() + 60_000;
  const replicaAt = (index: number) => requireDefined(replicas[index % replicas.length]);
  const keys = Array.from({ length: keysTotal }, (_, index) => `orders/${index}`);
  const payload = Uint8Array.of(1);
  const startedAt = clock.now();
  await forEachKey((key, index) =>
    replicaAt(index).change(key, () => ({ kind: "write", payload, output: "" }), deadline),
  );
  // The third member may still be writing after a quorum has responded.
  await waitForRegisterCount((count) => count === keysTotal + 1);
  await forEachKey((key, index) => replicaAt(index + 1).change(key, () => ({ kind: "delete", output: "" }), deadline));
  const deletedAt = clock.now();
  await waitForRegisterCount((count) => count === 1);
  const [wroteMs, collectedMs] = [deletedAt - startedAt, clock.now() - deletedAt].map(Math.round);
  console.info(`${keysTotal} keys: written and deleted in ${wroteMs} ms, collected ${collectedMs} ms later`);
  expect(await replicaAt(0).read("orders/7", clock.now() + 5_000)).toBeUndefined();
  for (const replica of replicas) await replica.close();
  for (const directory of directories) {
    const { meta } = await createTestStore(directory).open();
    const floor = JSON.parse(new TextDecoder().decode(meta.get("floor"))) as { readonly counter: number };
    expect(floor.counter).toBeGreaterThan(keysTotal);
  }

  /** Runs a task for each key with limited concurrency, so that no operation waits for long. */
  async function forEachKey(task: (key: string, index: number) => Promise<unknown>): Promise<void> {
    await mapConcurrently(keys, 200, task);
  }

  async function waitForRegisterCount(isExpected: (count: number) => boolean): Promise<void> {
    while (!replicas.every((replica) => isExpected(replica.status().registers))) {
      const states = replicas.map((replica) => JSON.stringify(replica.status().collection));
      if (clock.now() > deadline) expect.fail(`in the end there are ${states.join()}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}, 90_000);
