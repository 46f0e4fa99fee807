import { compareRevisions } from "../../../../packages/simulator/src/invariants/revisions-increase.ts";
import { order } from "../../../actors/machines.ts";
import { randomOrder } from "../../../actors/operations.ts";
import { sleep } from "../../globals.ts";
import type { Activity } from "./activity.ts";

const ttlMs = 1_000;

/** Attaches keys to leases, and revokes or abandons those. The revisions of a key must keep increasing. */
export function leasedKeys(): Activity {
  const revisions = new Map<string, string>();
  return {
    callers: 1,
    async step({ client, stream, token, fail }) {
      const { id } = await client.leases.grant(ttlMs);
      for (const key of [`leased/${token}`, "leased/shared"]) {
        const [before, { revision }] = [revisions.get(key), await client.put(key, "", { lease: id })];
        if (before !== undefined && compareRevisions(revision, before) <= 0)
          fail(`${key} got revision ${revision} after ${before}`);
        revisions.set(key, revision);
      }
      if (stream.chance(0.5)) await client.leases.revoke(id);
    },
  };
}

/** Contends for a lock. Its fencing tokens must keep increasing. */
export function lockUsers(): Activity {
  let highest = 0;
  const step: Activity["step"] = async ({ client, fail }) => {
    const lock = await client.lock("lock", { ttlMs, timeoutMs: 2 * ttlMs });
    if (!lock.signal.aborted) {
      if (lock.fence <= highest) fail(`fencing token ${lock.fence} was issued after ${highest}`);
      highest = lock.fence;
    }
    await sleep(30);
    await lock.release();
  };
  return { callers: 2, step, check: step };
}

/** Places orders, which cause messages, alarms, effects and failures. */
export function orders(): Activity {
  return {
    callers: 1,
    async step({ client, stream, token }) {
      await client.machine(order, `o${token}`).execute(
        "place",
        randomOrder((limit) => stream.below(limit), 1),
      );
      await sleep(150);
    },
  };
}
