import { sleep } from "@quorate/primitives";
import type { BackupPart } from "@quorate/protos/codecs";
import type { BackupSnapshotEntry } from "@quorate/replica";
import { BackupResolver } from "@quorate/replica/internal";
import type { RequestContext } from "../../assembly/services.ts";
import { backupPermission, requirePermission } from "../../store/auth/context.ts";
import { withoutPeerKeys } from "../../store/auth/peer-keys.ts";
import { awaitLocalRead, deadlineOf } from "../../store/base/context.ts";
import { type BackupStart, hasKeyTtl, ttlTagForBackup } from "../../store/restore/ttls.ts";
import { headerOf } from "../../cluster/header.ts";
import { rejectStalledDisk } from "../../cluster/health/readiness.ts";
import type { Stream, StreamOperation } from "../operation.ts";

/** How long the node waits for a consistent snapshot, which a member that is down can delay. */
const snapshotTimeoutMs = 60_000;
/** The maximum number of pages that are buffered for the client. */
const unsentMax = 8;
/** The longest pause between two pages. A million registers make four thousand pages. */
const pauseMsMax = 3;

/** Streams a consistent snapshot, page by page, as fast as the client reads it (R25). */
export const backup: StreamOperation<unknown, never, BackupPart> = {
  permission: () => backupPermission.start,
  async serve(context, _, stream) {
    const { clock } = context;
    const send = createSender(stream);
    await send({ header: headerOf(context) });
    // The snapshot needs a write on this node.
    await context.diskCheck.waitForWrite(context.replica());
    rejectStalledDisk(context);
    // The time is read before the snapshot is requested, so every write acknowledged by then is in the backup.
    const takenAtMs = Math.floor(clock.wall?.() ?? 0);
    const start = { takenAtMs, monotonicMs: clock.now() };
    const snapshot = await context
      .replica()
      .cut(deadlineOf(clock, snapshotTimeoutMs, stream.timeoutMs), () => !stream.isClosed());
    try {
      const { epoch, members, registers, level } = snapshot;
      await send({ begin: { takenAtMs, epoch, members: [...members], registers, level } });
      const resolver = new BackupResolver();
      const throttle = createThrottle(context);
      for await (const page of snapshot.pages()) {
        if (stream.isClosed()) return;
        requirePermission(context, "backup", backupPermission.page);
        const entries = await toBackupEntries(context, page, resolver, start);
        if (entries.length > 0) await send({ entries });
        await throttle();
      }
      await send({ last: true });
    } finally {
      await snapshot.close();
    }
  },
};

async function toBackupEntries(
  context: RequestContext,
  page: readonly BackupSnapshotEntry[],
  resolver: BackupResolver,
  start: BackupStart,
): Promise<NonNullable<BackupPart["entries"]>> {
  const tagging: Promise<unknown>[] = [];
  const entries = page.flatMap(({ key, content }) => {
    const kept = resolver.settle(key, content);
    if (kept === undefined) return [];
    const { payload, version, tag } = withoutPeerKeys(kept);
    const entry = { key, value: payload, version, ...(tag === undefined ? {} : { tag }) };
    if (hasKeyTtl(kept))
      tagging.push(
        ttlTagForBackup(context, kept, resolver.revisionOf(content), start).then((left) => (entry.tag = left)),
      );
    return [entry];
  });
  if (tagging.length > 0) await awaitLocalRead(context, Promise.all(tagging), context.clock.now() + snapshotTimeoutMs);
  return entries;
}

/**
 * Returns a function to call after each page. If the node has served other requests meanwhile, it pauses for as long as
 * that page took, up to `pauseMsMax`.
 */
function createThrottle({ inFlight, clock }: RequestContext): () => Promise<void> {
  let [requests, since] = [inFlight.total, clock.now()];
  return async () => {
    const pauseMs = Math.min(pauseMsMax, clock.now() - since);
    if (inFlight.total !== requests) await sleep(clock, pauseMs);
    [requests, since] = [inFlight.total, clock.now()];
  };
}

/** The returned function sends a part, and resolves when the stream can take the next one or is closed. */
function createSender(stream: Stream<never, BackupPart>): (part: BackupPart) => Promise<void> {
  let wake = (): void => {};
  stream.onClose(() => wake());
  return async (part) => {
    stream.write(part, () => wake());
    while (stream.unsent >= unsentMax && !stream.isClosed()) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
}
