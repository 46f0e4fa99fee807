import { createHash } from "node:crypto";
import type { BackupBegin, BackupPart, SaveBackupResponse } from "@quorate/protos/codecs";
import type { BackupSnapshot } from "@quorate/replica";
import { type BackupEntry, BackupResolver } from "@quorate/replica/internal";
import type { RequestContext } from "../../assembly/services.ts";
import { backupPermission, requirePermission } from "../../store/auth/context.ts";
import { deadlineOf } from "../../store/base/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import { type BackupTimes, settlePage, withExpiryTimes } from "../../store/restore/ttls.ts";
import type { BackupSource } from "../../cluster/backups.ts";
import { headerOf } from "../../cluster/header.ts";
import { rejectStalledDisk } from "../../cluster/health/readiness.ts";
import type { Stream, StreamOperation } from "../operation.ts";
import { PacedSender } from "../paced-sender.ts";

/** How long the node waits for a consistent snapshot, which a member that is down can delay. */
const snapshotTimeoutMs = 60_000;
/** The most bytes of a file in one message, as the `.proto` file promises. */
const chunkBytesMax = 256 * 1024;

/** Streams the entries of a consistent snapshot, page by page (R25). */
export const backup: StreamOperation<unknown, never, BackupPart> = {
  permission: () => backupPermission.start,
  async serve(context, _, stream) {
    await streamSnapshot(context, stream, async ({ pages }, sender) => {
      for await (const page of pages) {
        const entries = page.map(({ key, payload: value, version, tag }) => ({
          key,
          value,
          version,
          ...(tag !== undefined && { tag }),
        }));
        const bytes = page.reduce(
          (sum, { key, payload, tag = "" }) => sum + key.length + payload.length + tag.length,
          0,
        );
        await sender.send({ entries }, bytes);
      }
      await sender.send({ last: true });
    });
  },
};

/** Streams a consistent snapshot as a backup file. */
export const saveBackup: StreamOperation<unknown, never, SaveBackupResponse> = {
  permission: () => backupPermission.start,
  async serve(context, _, stream) {
    const { backups } = context;
    const { encode } = backups;
    if (encode === undefined) throw new ServiceError("INVALID_ARGUMENT", "a simulated node cannot write backup files");
    const takenAtMs = await streamSnapshot(context, stream, async (source, sender) => {
      const hash = createHash("sha256");
      let bytes = 0;
      await encode(source, async (written) => {
        hash.update(written);
        bytes += written.length;
        for (let at = 0; at < written.length; at += chunkBytesMax) {
          const data = written.subarray(at, at + chunkBytesMax);
          await sender.send({ data }, data.length);
        }
      });
      await sender.send({ end: { bytes, sha256: hash.digest("hex") } });
    });
    backups.recordSaved(takenAtMs);
  },
};

type Preamble = Pick<BackupPart, "header" | "begin">;

/** Takes a snapshot, announces it, and lets `transfer` send it. Resolves with its time once everything is sent. */
async function streamSnapshot<Response>(
  context: RequestContext,
  stream: Stream<never, Response | Preamble>,
  transfer: (source: BackupSource, sender: PacedSender<Response | Preamble>) => Promise<void>,
): Promise<number> {
  const { clock } = context;
  using _admitted = context.backups.admit();
  const sender = new PacedSender(context, stream);
  await sender.send({ header: headerOf(context) });
  // The snapshot needs a write on this node.
  await context.diskCheck.waitForWrite(context.replica());
  rejectStalledDisk(context);
  // The time is read before the snapshot is requested, so every write acknowledged by then is in the backup.
  const takenAtMs = Math.floor(clock.wall?.() ?? 0);
  const start = { takenAtMs, monotonicMs: clock.now() };
  context.leaseExpiry.ended.keep();
  const snapshot = await context
    .replica()
    .cut(deadlineOf(clock, snapshotTimeoutMs, stream.timeoutMs), () => !stream.isClosed());
  try {
    const times = { ...start, takenByMs: clock.now() };
    const { epoch, registers, level } = snapshot;
    const facts = { takenAtMs, epoch, members: [...snapshot.members], level } satisfies BackupBegin;
    await sender.send({ begin: { ...facts, registers } });
    const pages = readPages(context, snapshot, times, sender);
    await transfer({ ...facts, cluster: headerOf(context).clusterId, pages }, sender);
  } finally {
    await snapshot.close();
  }
  await sender.flush();
  return takenAtMs;
}

async function* readPages(
  context: RequestContext,
  snapshot: BackupSnapshot,
  times: BackupTimes,
  call: Pick<PacedSender<never>, "throwIfClosed">,
): AsyncGenerator<readonly BackupEntry[], void, void> {
  const resolver = new BackupResolver();
  for await (const page of snapshot.pages()) {
    call.throwIfClosed();
    requirePermission(context, "backup", backupPermission.page);
    const deadline = context.clock.now() + snapshotTimeoutMs;
    const entries = await withExpiryTimes(context, settlePage(page, resolver), times, deadline);
    if (entries.length > 0) yield entries;
  }
}
