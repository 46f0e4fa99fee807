import { cpSync, globSync, readFileSync, renameSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { encodeLogBatch } from "../../packages/store-level/src/files/log-batch.ts";
import { encodeLogRecord } from "../../packages/store-level/src/files/log-file.ts";
import { sameUrlFlags, withClient, withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { createClientReader } from "./support/load.ts";

const options = { flags: longTimeoutFlags };

function connectionTo(endpoints: readonly string[]) {
  return { endpoints, discovery: false, timeoutMs: hangMs };
}

it("a node restarts after a crash has torn a batch whose value contains a LevelDB log record", async () => {
  await withCluster({ ...options, names: ["n1"] }, async (cluster) => {
    const record = encodeLogRecord(0, encodeLogBatch(1, [Buffer.from("k"), undefined]));
    await withClient(connectionTo(cluster.endpoints()), async (client) => {
      await client.put("k", "before");
      await client.put("k", Buffer.concat([record, Buffer.alloc(100)]));
    });
    const node = cluster.node("n1");
    await node.kill();
    const [log = ""] = globSync(join(node.directory, "*.log"));
    const at = readFileSync(log).indexOf(record);
    expect(at).toBeGreaterThan(0);
    truncateSync(log, at + record.length + 50);
    await cluster.start("n1", sameUrlFlags(cluster, "n1"));
    expect(await withClient(connectionTo(cluster.endpoints()), (client) => createClientReader(client)("k"))).toBe(
      "before",
    );
  });
});

it("a voter that is reverted to just before its last write is replaced, although its peer wrote nothing since", async () => {
  await withCluster({ ...options, names: ["n1", "n2", "n3"] }, async (cluster) => {
    const [n1, n2, n3] = [cluster.node("n1"), cluster.node("n2"), cluster.node("n3")];
    const snapshot = `${n3.directory}.snapshot`;
    await withClient(connectionTo([n1.info.grpcUrl]), async (client) => {
      await client.put("k", "old");
      await n2.kill();
      // The last write needs no prepare phase, after which n1 would have recorded a batch of n3 with its own accept.
      await client.put("k", "old");
      n3.pause();
      cpSync(n3.directory, snapshot, { recursive: true });
      n3.resume();
      await client.put("k", "new");
    });
    for (const node of [n1, n3]) await node.stop();
    rmSync(n3.directory, { recursive: true });
    renameSync(snapshot, n3.directory);

    const restart = ({ info }: typeof n1) => cluster.spawn(info.name, ["--listen-url", info.grpcUrl]);
    restart(n1);
    const reverted = restart(n3);
    await eventually(() => expect(reverted.stderr()).toContain("the store is damaged"));
    restart(n2);
    await withClient(connectionTo([n2.info.grpcUrl]), async (client) => {
      await eventually(async () => {
        const { members, joining } = await client.members();
        expect([...members, ...joining].map(({ storeId }) => storeId)).not.toContain(n3.info.storeId);
      });
      expect(await createClientReader(client)("k")).toBe("new");
    });
  });
});
