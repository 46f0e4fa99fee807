import { mapConcurrently } from "@quorate/primitives";
import type { AcceptorStore } from "@quorate/synod/store";
import type { Replica } from "@quorate/replica";
import { formCluster, startTestCluster } from "@quorate/replica/test-support/cluster.test-support";
import { ManualClock } from "@quorate/replica/test-support/manual-clock.test-support";
import { expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "./index.ts";
import { requireDefined, scratchDirectory, createTestStore } from "./level-store.test-support.ts";

const keysTotal = 10_000;
const names = ["a", "b", "c"];
const clock = new ManualClock();
const diskCalls: Promise<unknown>[] = [];

/** Advances virtual time until the test ends, but only while the disk is idle, so that a slow disk causes no timeout. */
function startClock(): void {
  let isOver = false;
  onTestFinished(() => void (isOver = true));
  void (async () => {
    while (!isOver) {
      await Promise.allSettled(diskCalls.splice(0));
      await clock.advance(1);
    }
  })();
}

function openTrackedStore(directory: string): AcceptorStore {
  const store = openLevelStore({ directory });
  for (const name of ["get", "list", "write"] as const) {
    const call: (...args: never[]) => Promise<unknown> = store[name].bind(store);
    const tracked = (...args: never[]) => {
      const result = call(...args);
      diskCalls.push(result);
      return result;
    };
    Object.assign(store, { [name]: tracked });
  }
  return store;
}

/** Three members on LevelDB, in this process. */
async function startCluster(directories: readonly string[]): Promise<readonly Replica[]> {
  const limits = {
    pageBytesMax: 1_024 * 1_024,
    pageEntriesMax: 1_000,
    pendingOperationsMax: 2 * keysTotal,
    roundMs: 2_000,
    backoffMinMs: 2,
    backoffMaxMs: 100,
    settleMs: 1_000,
    watchMs: 1_000,
  };
  startClock();
  const cluster = await startTestCluster([], Number(process.env["SEED"]), { clock, limits });
  onTestFinished(() => cluster.close());
  for (const [index, name] of names.entries()) {
    await cluster.start(name, { store: openTrackedStore(directories[index] ?? ""), observe: () => {} });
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
  await forEachKey((key, index) =>
    replicaAt(index).change(key, () => ({ kind: "write", payload, output: "" }), deadline),
  );
  // The third member may still be writing after a quorum has responded.
  await waitForRegisterCount(keysTotal + 1);
  await forEachKey((key, index) => replicaAt(index + 1).change(key, () => ({ kind: "delete", output: "" }), deadline));
  await waitForRegisterCount(1);
  expect(await replicaAt(0).read("orders/7", deadline)).toBeUndefined();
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

  async function waitForRegisterCount(expected: number): Promise<void> {
    while (replicas.some((replica) => replica.status().registers !== expected)) {
      const states = replicas.map((replica) => JSON.stringify(replica.status().collection));
      if (clock.now() > deadline) expect.fail(`in the end there are ${states.join()}`);
      await clock.sleep(20);
    }
  }
});
