import type { SaveBackupResponse } from "@quorate/protos/codecs";
import { ManualClock } from "@quorate/replica/test-support/manual-clock.test-support";
import { expect, it } from "vitest";
import { type BackupEncoder, Backups } from "../../cluster/backups.ts";
import { planMemory } from "../../store/admission/plan.ts";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import type { Stream } from "../operation.ts";
import { stallMsMax } from "../paced-sender.ts";
import { saveBackup } from "./backup.ts";

const kibibyte = 1024;
const takenAtMs = 1_800_000_000_000;

/** A stream whose client reads only when the test says so. */
class ManualStream implements Stream<never, SaveBackupResponse> {
  readonly timeoutMs = Number.POSITIVE_INFINITY;
  readonly responses: SaveBackupResponse[] = [];
  readonly #unread: (() => void)[] = [];
  readonly #closed = new AbortController();

  get unsent(): number {
    return this.#unread.length;
  }

  readOne(): void {
    this.#unread.shift()?.();
  }

  write(response: SaveBackupResponse, onSent = () => {}): void {
    this.responses.push(response);
    this.#unread.push(onSent);
  }

  onClose(listener: () => void): () => void {
    this.#closed.signal.addEventListener("abort", listener);
    return () => {};
  }

  isClosed = () => this.#closed.signal.aborted;
  abort = () => this.#closed.abort();
  read = () => {};
  pause = () => {};
  resume = () => {};
}

/** The smallest node, whose backups are files of so many blocks of 1 MiB. */
function setUp(blocks: number) {
  const manual = new ManualClock();
  const clock = {
    now: () => manual.now(),
    wall: () => takenAtMs,
    after: manual.after.bind(manual),
    defer: manual.defer.bind(manual),
  };
  const encode: BackupEncoder = async (_, write) => {
    for (let block = 0; block < blocks; block++) await write(new Uint8Array(1024 * kibibyte));
  };
  const memory = planMemory({ memoryBytes: 128 * 1024 * kibibyte });
  const replica = new MemoryReplica();
  let snapshots = 0;
  replica.cut = async () => {
    snapshots++;
    const close = async (): Promise<void> => void snapshots--;
    return { epoch: 2, level: 8, members: [], registers: 0, pages: async function* () {}, close };
  };
  const diskCheck = { waitForWrite: async () => {} } as never;
  const node = memoryNode(replica, { clock, memory, diskCheck, backups: new Backups("n1", memory, encode) });
  const start = async () => {
    const stream = new ManualStream();
    const ended = saveBackup.serve(node, {}, stream).then(
      () => "complete",
      (error: { reason: string }) => error.reason,
    );
    await manual.settle();
    const read = async (messages: number): Promise<void> => {
      for (let count = 0; count < messages && stream.unsent > 0; count++) {
        stream.readOne();
        await manual.settle();
      }
    };
    return { stream, ended, read };
  };
  const usage = () => ({ snapshots, sendingBytes: node.gate.responses.usage.bytes });
  return { clock: manual, backups: node.backups, start, usage };
}

it("a backup counts as saved only when its last message has been sent", async () => {
  const { backups, start, usage } = setUp(2);
  const { stream, ended, read } = await start();
  await read(2 + 8);
  expect(stream.responses.at(-1)).toMatchObject({ end: { bytes: 2048 * kibibyte } });
  expect([backups.lastSavedMs, usage().snapshots]).toEqual([0, 0]);
  await read(1);
  expect([await ended, backups.lastSavedMs]).toEqual(["complete", takenAtMs]);
  expect(stream.responses.flatMap(({ data }) => data?.length ?? [])).toEqual(Array(8).fill(256 * kibibyte));
});

it("a slow reader keeps its backup, and holds little of the memory for responses", async () => {
  const { clock, start, usage } = setUp(2);
  const { stream, ended, read } = await start();
  expect(usage().sendingBytes).toBeGreaterThan(256 * kibibyte);
  while (stream.unsent > 0) {
    expect(usage().sendingBytes).toBeLessThan(513 * kibibyte);
    await clock.advance(stallMsMax - 1);
    await read(1);
  }
  expect(await ended).toBe("complete");
});

it.each(["cancels", "stops reading"])("a reader that %s frees its snapshot and its memory", async (how) => {
  const { clock, backups, start, usage } = setUp(100);
  const { stream, ended, read } = await start();
  await read(5);
  expect(usage().snapshots).toBe(1);
  if (how === "cancels") stream.abort();
  else await clock.advance(stallMsMax + 1_000);
  expect(await ended).not.toBe("complete");
  expect({ ...usage(), lastSavedMs: backups.lastSavedMs }).toEqual({ snapshots: 0, sendingBytes: 0, lastSavedMs: 0 });
});

it("the smallest node serves one backup at a time", async () => {
  const { start } = setUp(1);
  const first = await start();
  expect(await (await start()).ended).toBe("OVERLOADED");
  first.stream.abort();
  await first.ended;
  const next = await start();
  await next.read(Number.POSITIVE_INFINITY);
  expect(await next.ended).toBe("complete");
});
