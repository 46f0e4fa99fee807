import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Services } from "@quorate/services/internal";
import { damagedStoreMetadata } from "../../diagnostics/recovery-advice.ts";
import { retryWithBackoff } from "./backoff.ts";
import { type Caller, PeerClient, PeerRequestError } from "./peer-client.ts";
import { damageFile } from "../metadata-files.ts";
import { readMemberToken } from "../security/member-token.ts";
import type { StartOptions } from "../settings/options.ts";

const retryMaxMs = 2_000;

/**
 * If a damaged store is about to be moved aside, waits until the other members have a quorum without it (R29). Several
 * stores can be damaged at once, as after a restore of volume snapshots, and are then the best data that is left.
 */
export async function awaitQuorumOfOthers(
  { dataDirectory, name, token: givenToken }: Pick<StartOptions, "dataDirectory" | "name" | "token">,
  node: Pick<Services, "log" | "explainNotReady">,
  caller: Caller,
): Promise<void> {
  const damage = await damageFile.read(dataDirectory);
  // An interrupted move must finish, because neither part of the files is a store.
  if (damage === undefined || damage.isAside || existsSync(join(dataDirectory, damage.folder))) return;
  const { cluster, others } = damage.lost;
  const waiting =
    `the store of ${name} is damaged or older than what it acknowledged, so it does not vote; it is moved to ` +
    "damaged-DATE and replaced once the other members have a quorum without it";
  node.explainNotReady({ message: waiting, metadata: damagedStoreMetadata });
  const token = (await readMemberToken(dataDirectory)) ?? givenToken;
  const logProblem = (problem: string): void =>
    node.log.warn({ problem }, `${waiting}. If they cannot get one, \`quorate doctor\` shows how to rescue the data`);
  await retryWithBackoff(retryMaxMs, caller.signal, logProblem, async (report) => {
    const obstacles = await Promise.all(others.map((url) => findObstacle(new PeerClient(url, caller, token), cluster)));
    if (obstacles.includes(undefined)) return true;
    report(obstacles.join("; "));
    return false;
  });
  node.explainNotReady(undefined);
}

/** Resolves with undefined if the peer has just read from a quorum of this cluster. */
async function findObstacle(peer: PeerClient, cluster: string): Promise<string | undefined> {
  try {
    const { header, health } = await peer.checkHealth();
    if (health?.notReadyReason) return health.notReadyMessage;
    return header?.clusterId === cluster ? undefined : `a peer belongs to cluster ${header?.clusterId}, not ${cluster}`;
  } catch (error) {
    if (error instanceof PeerRequestError) return error.message;
    throw error;
  }
}
