import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";
import { shortRevisionsKey } from "../gateway/namespace.ts";
import { retryWhileUnavailable } from "../gateway/open-log.ts";
import { verifySnapshot } from "../snapshot/file.ts";
import { discardStaged, findStaged } from "../snapshot/staging.ts";
import type { DestinationOptions, Output } from "./destination.ts";
import { restoreSnapshot } from "./restore.ts";

interface StartOptions extends Omit<DestinationOptions, keyof Output> {
  readonly dataDir: string;
  /** The name of this member's node. */
  readonly nodeName: string;
  readonly log: Pick<Logger, "info" | "warn">;
}

const pollIntervalMs = 100;
const warningIntervalMs = 5_000;

/** Each member of a new cluster writes a native key here, which is empty unless it is about to restore a snapshot. */
const announcementsPrefix = (namespace: string): string => `etcd/${namespace}/restore/members/`;

/**
 * Loads the snapshot that is staged in the data directory. Without one, it waits for any member that has one, so that
 * no client sees the namespace empty and unprotected. Retries while the cluster is unavailable.
 */
export async function restoreAtStart(options: StartOptions): Promise<void> {
  const { dataDir, signal, log } = options;
  const path = findStaged(dataDir);
  await retryWhileUnavailable(
    () => (path === undefined ? waitForRestores(options) : restoreStaged(path, options)),
    (error) => log.warn(`waiting for the cluster: ${messageOf(error)}`),
    signal,
  );
  await discardStaged(dataDir);
}

async function restoreStaged(path: string, options: StartOptions): Promise<void> {
  const { client, namespace, nodeName, signal, log } = options;
  await client.put(announcementsPrefix(namespace) + nodeName, "restoring", { signal });
  const file = await verifySnapshot(path);
  const origin = await restoreSnapshot(file, {
    ...options,
    report: (message) => log.info(message),
    warn: (message) => log.warn(message),
  });
  if (origin?.checksum !== file.checksum) {
    const source = origin === undefined ? "" : ` from another snapshot (${origin.checksum})`;
    throw new Error(
      `cannot restore the snapshot, because the cluster already has data${source}. Stop all members and restore one ` +
        `file into a new data directory on each, or remove ${dirname(path)} to keep the cluster's data`,
    );
  }
  // A member can start after the others have restored the snapshot and accepted writes.
  log.info(`the cluster was created from this snapshot, at revision ${origin.revision}`);
  await client.put(announcementsPrefix(namespace) + nodeName, "", { signal });
}

async function waitForRestores({ client, namespace, nodeName, signal, log }: StartOptions): Promise<void> {
  // Every gateway writes this key before it serves.
  const hasBeenServed = async () => (await client.get(shortRevisionsKey(namespace), { signal })) !== undefined;
  if (await hasBeenServed()) return;
  const prefix = announcementsPrefix(namespace);
  await client.put(prefix + nodeName, "", { signal });
  for (let warnedAt = performance.now(); !(await hasBeenServed()); await sleep(pollIntervalMs, undefined, { signal })) {
    const voters = (await client.members({ signal })).members.filter(({ role }) => role !== "witness");
    const awaited = new Set(voters.map(({ name }) => name));
    for await (const { key, value } of client.list({ prefix, snapshot: false, signal })) {
      if (value.length === 0) awaited.delete(key.slice(prefix.length));
    }
    if (awaited.size === 0) return;
    if (performance.now() - warnedAt < warningIntervalMs) continue;
    warnedAt = performance.now();
    log.warn(`waiting for ${[...awaited].join(", ")} to start or to restore a snapshot`);
  }
}
