import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";
import { GuardedNumbers } from "./guarded-numbers.ts";

const names = ["n1", "n2", "n3"];
const ttlMs = 1_000;

/** Set these variables for a longer and larger run, which also replaces members. */
const { LOCKS_FOR_MS: forMs = "6000", LOCKS_CLIENTS: clients = "24", LOCKS_NAMES: locks = "16" } = process.env;

/** A node is lost permanently once in this many iterations of the fault loop. */
const turnsPerReplacement = 10;

/** Replaces a killed member with a new, empty node. */
async function replaceMember(cluster: Cluster, dead: string, name: string, url: string): Promise<void> {
  await cluster.start(name, ["--standby", "--listen-url", url]);
  const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
  try {
    await client.replaceMember(dead, name, url, { timeoutMs: hangMs });
  } finally {
    client.close();
  }
}

it(
  "no update protected by a lock and its fencing token is lost while holders are frozen and nodes are killed",
  async () => {
    const members = [...names];
    const runWithFaults = async (cluster: Cluster): Promise<void> => {
      const numbers = new GuardedNumbers();
      try {
        const start = () => numbers.start(cluster.endpoints(), Number(clients) / 2, Number(locks), ttlMs);
        const [steady, frozen] = [start(), start()];
        const endsAt = performance.now() + Number(forMs);
        // Without a stale holder's write, the fencing token was never needed and the test shows nothing.
        for (let turn = 0; performance.now() < endsAt || numbers.totals().late === 0; turn++) {
          await sleep(500);
          await numbers.freeze(frozen);
          const index = turn % members.length;
          const name = members[index] ?? "n1";
          const isLost = turn % turnsPerReplacement === turnsPerReplacement - 2;
          const node = cluster.node(name);
          if (turn % 2 === 0) process.kill(node.pid as number, "SIGKILL");
          else process.kill(node.pid as number, "SIGSTOP");
          // Wait longer than the lease TTL, so that other clients acquire the locks.
          await sleep(2.5 * ttlMs);
          frozen.kill("SIGCONT");
          if (isLost) await replaceMember(cluster, name, (members[index] = `n${turn}`), node.info.grpcUrl);
          else if (turn % 2 === 0) await cluster.start(name, ["--listen-url", node.info.grpcUrl]);
          else process.kill(node.pid as number, "SIGCONT");
        }
        expect(steady.exitCode).toBeNull();
        const totals = await numbers.stop();
        console.log(`locks: ${JSON.stringify(totals)}`);
        expect(totals.written).toBeGreaterThan(100);
        expect(totals.lost.checked).toBe(0);
        expect(totals.late).toBeGreaterThan(0);
      } finally {
        numbers.kill();
      }
    };
    await withCluster({ names, flags: [] }, runWithFaults, Number(forMs) + 9 * hangMs);
  },
  Number(forMs) + 10 * hangMs,
);
