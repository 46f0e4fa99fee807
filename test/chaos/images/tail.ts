import { rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import type { NodeProcess, ReadyInfo } from "@quorate/harness";
import { eventually, hangMs, withTimeout } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { type RawNode, connectRawNode } from "../../cluster/support/raw.ts";
import { copyDataDirectory, type Images, newestLog } from "./image.ts";

/** The outcome for a node whose newest log was truncated. */
export interface TruncationResult {
  /** Whether the node abandoned its store because a peer had seen write batches that the store no longer contains. */
  readonly caught: boolean;
  /** Reads that returned a value older than an acknowledged write. */
  readonly stale: readonly string[];
  /** A description of the node's behaviour. */
  readonly why: string;
}

const KEYS = 40;
const READ_CONCURRENCY = 4;
/**
 * The number of batches written after the truncation. It exceeds the number lost, so that sequence numbers are reused.
 */
const BATCHES_AGAIN = 10;

/**
 * Truncates a node's log while its peers are present.
 *
 * `many`: the node loses many batches that all three nodes acknowledged.
 *
 * `few`: it loses two batches while n3 is down. n1 and n3 would form a quorum that lacks them, and n3 queries n1 as
 * soon as it returns.
 *
 * `late`: like `few`, but n2 is silent until n1 has written more batches than it lost, so their sequence numbers are
 * reused.
 *
 * In every case, n2 has seen all but the last batch, because a sequence number travels with the next frame. Responses
 * given while n2 is silent cannot be guaranteed and are not checked.
 */
export async function truncateLogTail(
  images: Images,
  round: number,
  lost: "many" | "few" | "late",
): Promise<TruncationResult> {
  const directories = new Map<string, string>();
  for (const name of ["n1", "n2", "n3"])
    directories.set(name, await copyDataDirectory(images, name, `cut-${round}-${name}`));
  const started: NodeProcess[] = [];
  const start = (name: string): NodeProcess => {
    const node = images.start(name, directories.get(name) ?? "");
    started.push(node);
    return node;
  };
  const [n1, n2, n3] = [start("n1"), start("n2"), start("n3")];
  const clients: RawNode[] = [];
  const connectTo = ({ grpcUrl }: ReadyInfo): RawNode => {
    const node = connectRawNode(grpcUrl);
    clients.push(node);
    return node;
  };
  const keys = Array.from({ length: KEYS }, (_, index) => `cut/${round}/${index}`);
  try {
    const ready = Promise.all([n1.ready, n2.ready, n3.ready]);
    const [info1, , info3] = await withTimeout("all to be ready", hangMs, ready);
    const [first, third] = [connectTo(info1), connectTo(info3)];
    await put(first, keys, "old");
    await put(third, ["cut/all"], "settles");
    // Pausing is not enough: frames buffered in its sockets would reveal the loss when it resumes.
    if (lost !== "many") await n3.kill();
    const log = join(n1.directory, await newestLog(n1.directory));
    const { size } = await stat(log);
    if (lost !== "many") await put(first, keys, "new");
    else for (const key of keys) await put(first, [key], "new");
    // The frames of this write tell n2 that the batches before it are durable.
    await put(first, [`cut/${round}/told`], "new");
    await n1.kill();
    await truncate(log, size);
    if (lost !== "many") await withTimeout("n3 to be ready again", hangMs, start("n3").ready);
    if (lost === "late") n2.pause();
    const again = start("n1");
    if (lost === "late") {
      await withTimeout("the cut node to be ready", hangMs, again.ready);
      for (let batch = 0; batch < BATCHES_AGAIN; batch++) await put(third, [`cut/${round}/again/${batch}`], "again");
      n2.resume();
    }
    const isLossDetected = () => again.logs().some((line) => line.includes("saw batch"));
    const caught = eventually("the cut node to be caught", isLossDetected).catch(() => false);
    const stale = lost === "late" ? [] : await collectStaleReads(third, keys, caught);
    return { caught: await caught, stale, why: "it went on" };
  } finally {
    for (const node of clients) node.close();
    await Promise.all(started.map((node) => node.kill()));
    for (const directory of directories.values()) await rm(directory, { recursive: true });
  }
}

async function put(node: RawNode, keys: readonly string[], value: string): Promise<void> {
  await Promise.all(
    keys.map((key) =>
      eventually(`a write of ${key}`, async () => {
        const response = await node.call(services.KV.Put, { key, value: Buffer.from(value) });
        if (response.kind !== "answered") throw new Error(JSON.stringify(response));
        return true;
      }),
    ),
  );
}

/** Reads the keys repeatedly until `end` settles, and resolves with the stale responses. */
async function collectStaleReads(
  node: RawNode,
  keys: readonly string[],
  end: Promise<unknown>,
): Promise<readonly string[]> {
  const stale: string[] = [];
  let ended = false;
  void end.then(() => (ended = true));
  const readers = Array.from({ length: READ_CONCURRENCY }, async (_, reader) => {
    for (let turn = reader; !ended; turn += READ_CONCURRENCY) {
      const key = keys[turn % keys.length] ?? "";
      const response = await node.call(services.KV.Get, { key });
      if (response.kind !== "answered") continue;
      const value = response.response.value?.toString();
      if (value !== "new") stale.push(`${key} is ${value}`);
    }
  });
  await Promise.all(readers);
  return stale;
}
