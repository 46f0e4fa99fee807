import { startQuorate } from "../clusters/quorate.ts";
import { startGenerator } from "../generators/generator.ts";
import { endpointsOf } from "../workloads/testbed.ts";
import { type Cell, recordInterleaved, VALUE_BYTES } from "../workloads/cell.ts";
import { IN_FLIGHT, measurePuts } from "./puts.ts";

/** The cluster sizes to compare. */
const memberCounts: readonly number[] = [3, 5, 7, 9];

export const membersId = "members";

/** The contender name for a cluster size. */
export function labelForClusterSize(members: number): string {
  return `quorate, ${members} members`;
}

const KEYS = { prefix: "members", count: 10_000 };

/** Measures puts in clusters of three to nine members, all on this machine. */
export function membersCell(): Cell {
  return {
    id: membersId,
    title: `puts with 3 to 9 members, ${IN_FLIGHT} in flight, ${VALUE_BYTES} B`,
    run: ({ warmUpMs, measureMs, ...context }) =>
      recordInterleaved(context, memberCounts, async (members, repetition) => {
        await using cluster = await startQuorate({ members });
        await using generator = await startGenerator([{ kind: "session", endpoints: endpointsOf(cluster) }]);
        const load = { keys: KEYS, seed: repetition, warmUpMs: 2 * warmUpMs, measureMs };
        return { contender: labelForClusterSize(members), repetition, ...(await measurePuts(generator, load)) };
      }),
  };
}
