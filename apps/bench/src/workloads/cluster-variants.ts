import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { defaultMembers } from "../clusters/cluster.ts";
import { VALUE_BYTES } from "../generators/load.ts";
import type { Suite } from "../suite.ts";
import { deployStore } from "./deployment.ts";
import { defineWorkload, type Workload } from "./workload.ts";

const puts = { client: "session", through: "the first node", operation: "put", callers: 256, keys: 10_000 } as const;
/** The most disk space per key: value, envelope and key, doubled during a LevelDB compaction. */
const diskBytesPerKey = 2 * (VALUE_BYTES + 256);

/** Compares three voters with two voters and a witness. */
export const witnessSuite: Suite<Workload> = {
  cells: [defineWorkload("witness", "puts with and without a witness", puts)],
  supports: ["quorate"],
  variants: ["3 voters", "witness"],
  reusesClusters: true,
  deploy: (context) => deployStore(context, { hasWitness: context.variant === "witness" }),
};

/** Compares clusters of three to nine members, all on this machine. */
export const membersSuite: Suite<Workload> = {
  cells: [defineWorkload("members", "puts with 3 to 9 members", puts)],
  supports: ["quorate"],
  variants: [3, 5, 7, 9].map((members) => `${members} members`),
  // Without a separate JIT warm-up, only one cluster runs at a time.
  timing: ({ jitWarmUpMs }) => ({ jitWarmUpMs: 0, warmUpMs: jitWarmUpMs }),
  deploy: (context) => deployStore(context, { members: Number.parseInt(context.variant ?? "", 10) }),
};

/** Compares a cluster that holds `count` keys with one that holds 10,000. */
export function scaleSuite(count: number): Suite<Workload> {
  return {
    cells: [defineWorkload(`scale/${count}`, `puts of ${count} and of ${puts.keys} keys`, puts)],
    supports: ["quorate"],
    variants: ["large", "baseline"],
    reusesClusters: true,
    async deploy(context) {
      const keys = context.variant === "large" ? count : puts.keys;
      requireDiskSpace(keys);
      const store = await deployStore(context);
      context.log(`writing ${keys} keys`);
      return { measure: (cell, run) => store.measure({ ...cell, keys }, run) };
    },
  };
}

function requireDiskSpace(keys: number): void {
  const neededBytes = keys * diskBytesPerKey * defaultMembers;
  const { bavail, bsize } = statfsSync(tmpdir());
  if (bavail * bsize >= neededBytes) return;
  const [needed, free] = [neededBytes, bavail * bsize].map((bytes) => `${(bytes / 1024 ** 3).toFixed(1)} GiB`);
  throw new Error(
    `${keys} keys may need ${needed} in ${tmpdir()}, but only ${free} are free; set TMPDIR to a larger disk`,
  );
}
