import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { describe, expect, it, vi } from "vitest";
import { putKey } from "../kv/kv.ts";
import { startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { runTxn } from "../writes/write.ts";

const keys = ["a", "b"];
const value = Buffer.from("v");
const gets = keys.map((key): TxnStep => ({ kind: "get", key }));
const puts = keys.map((key): TxnStep => ({ kind: "put", key, value }));

/** A transaction that writes both keys if `a` has this version. */
function txnOf(version: number, failure = gets): Txn<TxnStep> {
  const compare = [{ key: "a", machine: "", id: "", result: "EQUAL", target: { kind: "version", version } } as const];
  return { kind: "txn", compare, success: puts, failure, preview: false };
}

/** A cluster in which both keys have version 1. Transactions are sent to its second node. */
async function start() {
  const cluster = await startRoutedStoreCluster();
  const { clock } = cluster;
  const [coordinator, node] = cluster.nodes;
  for (const key of keys) await putKey(node, key, value, clock.now() + 5_000);
  await clock.sleep(10);
  const send = (txn: Txn<TxnStep>, idempotencyKey?: string) =>
    runTxn(node, { txn, idempotencyKey }, clock.now() + 5_000);
  return { cluster, coordinator, node, send };
}

const failed = { succeeded: false, results: keys.map(() => ({ kind: "get", version: 1 })) };

describe("a transaction whose comparison fails", () => {
  it("returns the current values without writing to any store", async () => {
    const { cluster, send } = await start();
    const kinds = new Set<string>();
    cluster.route = (frame, deliver) => {
      for (const { body } of frame.messages) kinds.add(body.kind);
      deliver();
    };
    expect(await send(txnOf(7))).toMatchObject(failed);
    expect(kinds).toContain("confirm");
    expect([...kinds].filter((kind) => kind === "prepare" || kind === "accept")).toEqual([]);
  });

  it("takes no locks on the coordinator", async () => {
    const { coordinator, node, send } = await start();
    vi.spyOn(node.router, "coordinatorFor").mockImplementation(() => node.replica().relay.coordinator());
    const locking = [coordinator, node].map((each) => vi.spyOn(each.replica(), "transact"));
    const reading = vi.spyOn(coordinator.replica().internal, "readWithoutLocks");
    expect(await send(txnOf(7))).toMatchObject(failed);
    expect(reading).toHaveBeenCalledOnce();
    for (const spy of locking) expect(spy).not.toHaveBeenCalled();
  });

  it("succeeds instead if the comparison failed only on a lagging local store", async () => {
    const { cluster, coordinator, node, send } = await start();
    const { store } = node.replica().status();
    cluster.route = (frame, deliver) => void (frame.to !== store && deliver());
    await putKey(coordinator, "a", value, cluster.clock.now() + 5_000);
    cluster.route = (_, deliver) => deliver();
    expect(await send(txnOf(2))).toMatchObject({ succeeded: true });
    expect(await send(txnOf(7))).toMatchObject({ results: [{ version: 3 }, { version: 2 }] });
  });

  it("is reported as not applied if the round that confirms it times out", async () => {
    const { cluster, coordinator, node, send } = await start();
    const [own, other] = [node, coordinator].map((each) => each.replica().status().store);
    cluster.route = (frame, deliver) => void (frame.to !== own && deliver());
    await putKey(coordinator, "a", value, cluster.clock.now() + 5_000);
    // The two stores that respond disagree, so the read needs a round, whose accept requests are lost.
    let accepts = 0;
    cluster.route = ({ to, messages }, deliver) => {
      if (messages.some(({ body }) => body.kind === "accept")) accepts++;
      else if (to === own || to === other) deliver();
    };
    await expect(send(txnOf(7))).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    expect(accepts).toBeGreaterThan(0);
  });

  it("applies the writes of its failure branch", async () => {
    const { send } = await start();
    expect(await send(txnOf(7, puts))).toMatchObject({ succeeded: false });
    expect(await send(txnOf(7))).toMatchObject({ results: [{ version: 2 }, { version: 2 }] });
  });

  it.each(["locally", "on the coordinator"])("is stored under its idempotency key %s", async (where) => {
    const { node, send } = await start();
    if (where !== "locally")
      vi.spyOn(node.router, "coordinatorFor").mockImplementation(() => node.replica().relay.coordinator());
    expect(await send(txnOf(2), "once")).toMatchObject(failed);
    await send(txnOf(1));
    expect(await send(txnOf(2), "once")).toMatchObject(failed);
  });
});
