import { setTimeout as sleep } from "node:timers/promises";
import { type AutopilotAttempt, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";

/**
 * How long a voter is down before autopilot replaces it. A production setting is much longer, because it must outlast a
 * reboot.
 */
const REPLACE_AFTER_MS = 2_000;
const REPLACED_WITHIN_MS = 60_000;
const POLL_MS = 100;

/** The parameters of an automatic replacement. */
export interface VoterFailure {
  /** The name of the voter that fails. */
  readonly voter: string;
  readonly log: (line: string) => void;
  readonly stop: AbortSignal;
}

/**
 * Turns autopilot on, kills a voter, and then only reads autopilot's status until the voter has been replaced. Resolves
 * with autopilot's history.
 */
export async function awaitReplacement(
  cluster: Cluster,
  { voter, log, stop }: VoterFailure,
): Promise<readonly AutopilotAttempt[]> {
  const survivors = cluster.runningNodes().filter(({ name }) => name !== voter);
  const client = connect({ endpoints: survivors.map(({ info }) => info.grpcUrl), tls: cluster.tls });
  try {
    await client.autopilot.set({ replaceAfterMs: REPLACE_AFTER_MS });
    await cluster.node(voter).kill();
    const endMs = performance.now() + REPLACED_WITHIN_MS;
    for (let shown = ""; ; await sleep(POLL_MS, undefined, { signal: stop })) {
      const { state, reason, explanation, history } = await client.autopilot.status();
      if (history.some(({ action, outcome }) => action.remove === voter && outcome === "done")) return history;
      if (performance.now() > endMs) {
        throw new Error(`autopilot did not replace ${voter} within ${REPLACED_WITHIN_MS / 1_000} s: ${explanation}`);
      }
      if (reason === shown || (reason !== "voter-unreachable" && state !== "changing")) continue;
      shown = reason;
      log(`  autopilot is ${state}: ${explanation}`);
    }
  } finally {
    client.close();
  }
}
