import type { BackupEntry } from "@quorate/client";
import type { Simulation } from "@quorate/simulator/services";

/**
 * Writes registers from a backup into a new cluster whose nodes run no services, calls `onLoaded`, and restarts
 * the nodes. As in a real restore, the registers get new revisions, and the services find their pending work on start.
 */
export async function restoreRegisters(
  simulation: Simulation,
  entries: readonly BackupEntry[],
  onLoaded: () => void,
): Promise<void> {
  const { cluster } = simulation;
  const node = (await simulation.stableMembers()).at(0)!;
  for (const { key, value, tag } of entries) {
    const write = { kind: "write", payload: value, tag, output: undefined } as const;
    await cluster.call(node, (replica, nowMs) => replica.change(key, () => write, nowMs + 30_000));
  }
  onLoaded();
  for (const each of cluster.nodes) {
    cluster.crash(each, "to start its services");
    cluster.start(each);
  }
  await simulation.stableMembers();
}
