import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { membersOf } from "@quorate/membership";
import { writeSmallFile } from "../../base/small-file.ts";
import { type Services, hashOf, newToken, operator, updateUsers } from "@quorate/services/internal";

// A starting member calls its peers to update its URL or replace a damaged store. For that it keeps its own token next
// to its store; the token is valid while that store is a member.

const fileName = "quorate-pass";
/** The retry interval while there is no quorum. */
const retryMs = 1_000;

/** The member token in a data directory; undefined if authentication has never been enabled. */
export async function readMemberToken(directory: string): Promise<string | undefined> {
  return (await readFile(join(directory, fileName), "utf8").catch(() => "")).trim() || undefined;
}

/** Gives the node its saved token, or a new one. */
export async function loadMemberToken({ access, random }: Services, directory: string): Promise<void> {
  access.pass = (await readMemberToken(directory)) ?? newToken(random);
}

/** Saves the node's token, unless it is saved already. */
export async function saveMemberToken(directory: string, { pass }: Pick<Services["access"], "pass">): Promise<void> {
  if (pass === undefined || (await readMemberToken(directory)) === pass) return;
  await writeSmallFile(join(directory, fileName), `${pass}\n`, { mode: 0o600 });
}

/**
 * Registers a voter's token once nodes need one, and again whenever it is missing. A node that proxies
 * requests registers its token in the cluster's list of standbys instead, so this only saves that token to disk.
 */
export function registerMemberToken(node: Services, directory: string): void {
  const { access, role, clock, requestTimeoutMs, leaseExpiry, log } = node;
  let isRegistering = false;
  const registerIfNeeded = async (): Promise<void> => {
    const [{ users }, current] = [access.userIndex, role.current];
    // A standby has saved its token before it registered.
    if (isRegistering || leaseExpiry.isStopped || current === "standby" || !(access.requiresTokens || role.relays))
      return;
    isRegistering = true;
    try {
      await saveMemberToken(directory, access);
      const { store, configuration } = node.replica().status();
      const hash = hashOf(access.pass ?? "");
      const isKnown = users.nodes?.some((each) => each.store === store && each.hash === hash) === true;
      if (!isKnown && access.requiresTokens && current === "voter" && configuration !== undefined) {
        const members = membersOf(configuration).map((member) => member.store);
        const change = { kind: "addNode", node: { store, hash }, members } as const;
        await updateUsers(node, change, operator, clock.now() + requestTimeoutMs);
      }
      isRegistering = false;
      if (role.current !== current) void registerIfNeeded();
    } catch (error) {
      log.debug({ err: error }, "failed to register this node's member token; retrying");
      isRegistering = false;
      clock.after(retryMs, () => void registerIfNeeded());
    }
  };
  access.pass ??= newToken(node.random);
  access.onChange(() => void registerIfNeeded());
  role.onChange(() => void registerIfNeeded());
  void registerIfNeeded();
}
