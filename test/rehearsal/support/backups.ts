import { spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { rm } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { resolveCliScript, startNode } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { sleepUnlessStopped } from "../../chaos/faults/processes.ts";
import { listChecksums } from "../../chaos/load/overwrites.ts";
import type { Checksum, Period } from "../../chaos/load/write-log.ts";
import { withClient } from "../../cluster/support/cluster-fixture.ts";

export interface SlowBackupOptions {
  readonly endpoint: string;
  readonly file: string;
  readonly bytesPerSecond: number;
  /** Lifts the rate limit. */
  readonly hurry: AbortSignal;
}

/**
 * Pipes `quorate backup save -` to a file at a limited rate. Resolves with the period in which the snapshot was taken,
 * which ends with the first byte of output.
 */
export async function saveBackupSlowly({ endpoint, file, bytesPerSecond, hurry }: SlowBackupOptions): Promise<Period> {
  const fromMs = performance.now();
  let toMs = Infinity;
  // The harness decodes the output of its processes as text.
  const child = spawn(process.execPath, [resolveCliScript(), "backup", "save", "-", "--endpoints", endpoint]);
  async function* throttle(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      toMs = Math.min(toMs, performance.now());
      yield chunk;
      await sleepUnlessStopped((1_000 * chunk.length) / bytesPerSecond, hurry);
    }
  }
  const saved = pipeline(child.stdout, throttle, createWriteStream(file));
  const [errors] = await Promise.all([text(child.stderr), saved, once(child, "close")]);
  if (child.exitCode !== 0) throw new Error(`backup save exited with ${child.exitCode ?? child.signalCode}: ${errors}`);
  return { fromMs, toMs };
}

/** Restores a backup into a new node and lists its keys. Afterwards it removes the file and the node's data. */
export async function restoreAndList(file: string): Promise<ReadonlyMap<string, Checksum>> {
  const directory = `${file}.restored`;
  const node = await startNode({ name: "restored", directory, flags: ["--form", "--restore", file] });
  try {
    return await withClient({ endpoints: [node.info.grpcUrl], timeoutMs: hangMs }, listChecksums);
  } finally {
    await node.kill();
    await Promise.all([file, directory].map((path) => rm(path, { recursive: true })));
  }
}
