import { setTimeout as sleep } from "node:timers/promises";
import { membersOf } from "@quorate/membership";
import { services as rpcs } from "@quorate/protos/codecs";
import { ServiceError, type Services, hashOf } from "@quorate/services/internal";

const pollMs = 2_000;

/**
 * A member that was down while the peer key changed is rejected by its peers, and they no longer connect to it if it
 * has moved or was removed. While it has no quorum, it therefore asks them for the key with its token (R27). Resolves
 * if they answer that it was removed and has no credentials left; rejects when the signal is aborted.
 */
export async function waitUntilLockedOut(node: Services, signal: AbortSignal): Promise<void> {
  for (;;) {
    await sleep(pollMs, undefined, { signal });
    const { configuration, stage, store } = node.replica().status();
    const isCutOff = stage.kind === "member" && !node.role.isServing && node.access.userIndex.users.isEnabled;
    if (!isCutOff || configuration === undefined) continue;
    const others = membersOf(configuration).filter((member) => member.store !== store);
    const answers = await Promise.all(others.map(({ address }) => fetchUsers(node, address)));
    if (answers.includes("removed") && !answers.includes("fetched")) return;
  }
}

async function fetchUsers(node: Services, url: string): Promise<"fetched" | "removed" | undefined> {
  const { access, clock, relay } = node;
  const { cluster = "", store: storeId } = node.replica().status();
  const startedAt = clock.now();
  try {
    const request = { storeId, token: access.pass ?? "", readUsers: true };
    const { view, users } = await relay.registration.ask(url, rpcs.Standby.Heartbeat, request);
    if (view?.clusterId !== cluster || users === null) return undefined;
    access.heardOf({ payload: users.payload, version: Number(users.version) }, startedAt);
    return "fetched";
  } catch (error) {
    const isRemoved = error instanceof ServiceError && error.metadata["notMemberOf"] === hashOf(cluster + storeId);
    return isRemoved ? "removed" : undefined;
  }
}
