import { open } from "node:fs/promises";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { BackupWriter } from "../../../../apps/node/src/backup/format/writer.ts";
import { keyAt, transfer } from "../../../chaos/load/lists.ts";
import { createSeededRandom } from "../../../chaos/random.ts";
import { withClient } from "../../../cluster/support/cluster-fixture.ts";
import type { MemoryLimits } from "../memory/limits.ts";
import { waitForRepair } from "../repair.ts";

export const voters = ["n1", "n2", "n3"];

const backupLevel = 7;
const balance = Buffer.from("0".padEnd(128));

/** Forms three voters that hold this many accounts. Restoring a generated backup is the fastest way to create them. */
export async function formWithAccounts(
  cluster: Cluster,
  count: number,
  flagsOf: (name: string) => readonly string[] = () => [],
  limits?: MemoryLimits,
): Promise<void> {
  const path = join(cluster.directory, "accounts.backup");
  await using file = await open(path, "w");
  const takenAt = new Date().toISOString();
  const metadata = { id: "accounts", takenAt, cluster: "generated", epoch: 1, members: [], writtenBy: "rehearsal" };
  const writer = await BackupWriter.begin(
    { write: (bytes) => file.writeFile(bytes) },
    metadata,
    undefined,
    backupLevel,
  );
  for (let position = 0; position < count; position++)
    await writer.add([{ key: `kv/${keyAt(position)}`, payload: balance, version: 1 }]);
  await writer.end();
  const start = (name: string) => {
    const flags = name === "n1" ? ["--form", "--restore", path] : ["--wait-to-join"];
    return cluster.start(name, [...flagsOf(name), ...flags], { ...limits?.settingsOf(name), settle: false });
  };
  const members = (await Promise.all(voters.map(start))).map(({ name, info }) => ({ name, peerUrl: info.grpcUrl }));
  // Copying a million keys takes longer than `form` waits.
  await withClient({ endpoints: cluster.endpoints("n1").slice(0, 1), timeoutMs: hangMs + count }, (client) =>
    client.reconfigure(members),
  );
  await waitForRepair(cluster, hangMs + count);
}

/** Runs an operation without pauses through each of the clients. */
export class Callers implements AsyncDisposable {
  /** The duration of each operation that has succeeded. */
  readonly durationsMs: number[] = [];
  readonly #loops: Promise<unknown>;
  #isStopped = false;

  constructor(clients: readonly Client[], operation: (client: Client) => Promise<unknown>) {
    this.#loops = Promise.all(
      clients.map(async (client) => {
        while (!this.#isStopped) {
          const startMs = performance.now();
          await operation(client);
          this.durationsMs.push(performance.now() - startMs);
        }
      }),
    );
    // Disposal reports the failure.
    this.#loops.catch(() => undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#loops;
  }
}

/** Transfers between random accounts. Both are in the same block of `blockSize`, so the total of each block stays 0. */
export function startTransfers(clients: readonly Client[], count: number, blockSize = count): Callers {
  const random = createSeededRandom(1);
  return new Callers(clients, (client) => {
    const first = blockSize * random.below(count / blockSize);
    return transfer(client, first + random.below(blockSize), first + random.below(blockSize));
  });
}

export function percentileOf(samples: readonly number[], share: number): number {
  return samples.toSorted((a, b) => a - b)[Math.floor(share * (samples.length - 1))] ?? Number.NaN;
}
