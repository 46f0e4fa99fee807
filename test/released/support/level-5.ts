import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { openLevelStore } from "@quorate/store-level";
import { callRest, post, type Target } from "./features.ts";
import { completeEffect, itemsOf } from "./pending-work.ts";

// The stored formats added in release 0.4.0, on instances of `level-5-machine.ts`, and transaction records.

/** Stores a limiter, a final result, recurring alarms, a limited effect and a canonical idempotency digest. */
export async function writeLevel5Data(target: Target): Promise<object> {
  await post(target, "machines/report/finished/execute", { transition: "render" });
  await finishReport(target, "finished");
  for (const transition of ["schedule", "render"])
    await post(target, "machines/report/waiting/execute", { transition });
  await takeIdempotently(target, { z: 3, x: 1, y: 2 });
  return await readLevel5Data(target);
}

/** Reads what `writeLevel5Data` left, without changing it. */
export async function readLevel5Data(target: Target): Promise<object> {
  const { alarms, effects } = (await callRest(target, "GET", "machines/report/waiting/pending")).body;
  return {
    alarms,
    effects: itemsOf(effects).map(({ effectId, limit }) => ({ effectId, limit })),
    result: await waitForResult(target, "finished"),
    reorderedRetry: await takeIdempotently(target, { y: 2, x: 1, z: 3 }),
  };
}

/** Completes the limited effect of an instance, and resolves with its final result. */
export async function finishReport(target: Target, id: string): Promise<object> {
  await completeEffect(target, "report", "pdf");
  return await waitForResult(target, id);
}

function waitForResult(target: Target, id: string): Promise<object> {
  return eventually(`the result of ${id}`, async () => {
    const { state, output, isFinal } = (await callRest(target, "GET", `machines/report/${id}/wait`)).body;
    return isFinal === true && { state, output };
  });
}

async function takeIdempotently(target: Target, input: object): Promise<object> {
  const headers = { "idempotency-key": "canonical" };
  const { status } = await callRest(
    target,
    "POST",
    "machines/desk/once/execute",
    { transition: "take", input },
    headers,
  );
  return { status, state: (await callRest(target, "GET", "machines/desk/once")).body["state"] };
}

const transactions = ["undecided", "overtaken", "committed"];
const keysOf = (transaction: string): readonly string[] => [`${transaction}/a`, `${transaction}/b`];

/**
 * Kills the cluster with two transactions that only n1 has accepted. n3 and n4 then overwrite a key of one of them, and
 * commit a third. Only the transaction records of n1 tell a later release which to complete (M2).
 */
export async function crashDuringTransactions(cluster: Cluster): Promise<void> {
  const targetOf = (name: string): Target => ({ directory: cluster.directory, ...cluster.node(name).info });
  const write = (name: string, transaction: string, value: string) =>
    // oxlint-disable-next-line unicorn/no-thenable -- the success branch of a transaction
    post(targetOf(name), "txn", { then: keysOf(transaction).map((key) => ({ put: { key, value } })) });
  const killAll = () => Promise.all(cluster.runningNodes().map((node) => node.kill()));
  const others = ["n3", "n4"].map((name) => cluster.node(name));
  // With the promises that n1 caches here, it accepts the next transactions without contacting the others first.
  for (const transaction of transactions) await write("n1", transaction, "old");
  for (const node of others) node.pause();
  for (const transaction of ["undecided", "overtaken"]) write("n1", transaction, "new").catch(() => undefined);
  // A node without a quorum cannot report what it has accepted, so its store is checked afterwards.
  await sleep(1_000);
  await killAll();
  const store = openLevelStore({ directory: `${cluster.directory}/n1` });
  await store.open();
  const registers = await store.get(["kv/undecided/a", "kv/overtaken/a"]);
  await store.close();
  if (!registers.every((register) => Buffer.from(register?.value ?? []).includes("new"))) {
    throw new Error("n1 was killed before it accepted the transactions");
  }
  await Promise.all(others.map(({ name, info }) => cluster.start(name, ["--listen-url", info.grpcUrl])));
  await eventually(
    "the write",
    async () => (await callRest(targetOf("n3"), "PUT", "kv/overtaken/b", "later")).status < 300,
  );
  await write("n3", "committed", "new");
  await killAll();
}

/** Reads the values of each transaction of `crashDuringTransactions`. */
export async function readTransactions(target: Target): Promise<object> {
  const read = async (key: string) => (await callRest(target, "GET", `kv/${key}`)).body["text"];
  const values: Record<string, unknown> = {};
  for (const name of transactions) values[name] = await Promise.all(keysOf(name).map(read));
  return values;
}
