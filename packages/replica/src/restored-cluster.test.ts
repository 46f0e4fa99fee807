import type { NodeId } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import { restoreCluster } from "./restore/restore.ts";
import type { BackupEntry } from "./restore/backup-entry.ts";
import { encodeText } from "./encoding/text.ts";
import { createMemoryDisk, createMemoryStore } from "./memory/index.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

it("a cluster restored from a backup serves reads without rewriting the keys, and can add a member", async () => {
  const disk = createMemoryDisk();
  const pages = [["a", "b"], ["c"]].map((keys) =>
    keys.map(
      (key): BackupEntry => ({ key, payload: encodeText(`${key}!`), version: 7, tag: key === "c" ? "tag" : undefined }),
    ),
  );
  let drawn = 0;
  const founded = await restoreCluster(
    {
      node: "n1" as NodeId,
      address: "memory://n1",
      store: createMemoryStore(disk),
      random: { uint32: () => ++drawn },
    },
    (async function* () {
      yield* pages;
    })(),
  );
  const cluster = await startVirtualCluster([], 1, { store: (blank) => disks.shift() ?? blank });
  const disks = [createMemoryStore(disk)];
  onTestFinished(() => cluster.close());
  const n1 = await cluster.add("n1");
  const { stage, cluster: id, registers, durableSequence } = n1.replica.status();
  expect([stage.kind, id, registers]).toEqual(["member", founded.cluster, 4]);
  const deadline = () => cluster.now() + 5_000;
  expect(await n1.replica.read("c", deadline())).toMatchObject({ payload: encodeText("c!"), version: 7, tag: "tag" });
  expect(n1.replica.status().durableSequence).toBe(durableSequence);
  const before = (await n1.replica.read("a", deadline()))?.revision ?? "";
  const { revision = "", version } = await cluster.put(n1, "a", "new");
  expect(version).toBe(8);
  // A revision is `epoch.counter.proposer.index`. Both revisions are from epoch 1, so compare their counters.
  const counterOf = (text: string) => text.split(".").slice(0, 2).map(Number);
  expect([counterOf(before)[0], (counterOf(revision)[1] ?? 0) > (counterOf(before)[1] ?? 0)]).toEqual([1, true]);
  const n2 = await cluster.add("n2");
  const target = [n1, n2].map(({ node, address }) => ({ node, address }));
  await n1.replica.reconfigure({ target, replace: [], expectedEpoch: undefined, dryRun: false }, () => {}, deadline());
  expect([await cluster.get(n2, "a"), await cluster.get(n2, "b")]).toEqual(["new", "b!"]);
});
