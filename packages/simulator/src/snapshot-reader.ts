import type { KeyRange, ListedEntry, Replica, SnapshotPart, SnapshotQuery } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import type { ActorOptions } from "./cluster.ts";
import type { Stream } from "./random.ts";
import type { SimNode } from "./world/node.ts";

/** The entries of a snapshot, and the keys that it covers. */
export interface Snapshot {
  readonly entries: readonly ListedEntry[];
  readonly covers: (key: string) => boolean;
}

/**
 * Reads a snapshot of a range in small parts, in either order and sometimes with a limit, and checks it (L1 to L8). A
 * later part may come late, or through another node.
 */
export async function readSnapshot(
  { cluster, plan, time, watch }: ActorOptions,
  { node, range, keys, stream }: { node: SimNode; range: KeyRange; keys: number; stream: Stream },
): Promise<Snapshot> {
  const [entriesMax, reverse, isLimited] = [stream.between(1, 2 * keys), stream.chance(0.3), stream.chance(0.2)];
  const query = { ...range, entriesMax, bytesMax: stream.pick([100, 1_000_000, 1_000_000]), reverse, isLimited };
  const readPart = (from: SimNode, before: SnapshotQuery["before"]) =>
    cluster.call(from, (replica: Replica, nowMs) => replica.snapshot({ ...query, before }, nowMs + plan.deadlineMs));
  const checker = watch.beginSnapshot();
  const waitForFirst = async (before?: SnapshotQuery["before"]): Promise<SnapshotPart> => {
    const first = await readPart(node, before);
    return first.compared === undefined
      ? first
      : await waitForFirst({ next: first.next ?? "", mark: first.mark ?? "" });
  };
  let part = await waitForFirst().finally(checker.onTaken);
  const entries = [...part.entries];
  while (part.next !== undefined && part.mark !== undefined && !(isLimited && entries.length >= entriesMax)) {
    const before = { next: part.next, mark: part.mark };
    if (stream.chance(0.3)) await time.sleep(stream.between(1, 4 * plan.thinkMs));
    const voters = cluster.nodes.filter((each) => each.isUp && each.isVoter);
    const from = voters.length > 0 && stream.chance(0.3) ? stream.pick(voters) : node;
    part = await readPart(from, before);
    entries.push(...part.entries);
    watch.reach(from === node ? "a snapshot had several parts" : "a snapshot was continued on another node");
  }
  const { next } = part;
  const isReached = (key: string) => next === undefined || compareKeys(key, next) * (reverse ? -1 : 1) <= 0;
  const covers = (key: string) =>
    compareKeys(key, range.from) >= 0 && (range.end === undefined || compareKeys(key, range.end) < 0) && isReached(key);
  checker.check(new Map(entries.map(({ key, current }) => [key, current.revision])), covers);
  return { entries, covers };
}
