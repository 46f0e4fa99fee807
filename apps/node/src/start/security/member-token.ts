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
  try {
    return (await readFile(join(directory, fileName), "utf8")).trim() || undefined;
  } catch {
    return undefined;
  }
}

/** Registers this node's token once authentication is enabled, and again whenever it is missing. */
export function registerMemberToken(node: Services, directory: string): void {
  const { access, clock, requestTimeoutMs, leaseExpiry, log } = node;
  let isTrying = false;
  const look = async (): Promise<void> => {
    const { users } = access.userIndex;
    if (isTrying || !users.isEnabled || leaseExpiry.isStopped) return;
    isTrying = true;
    try {
      const { store, configuration, stage } = node.replica().status();
      const pass =
        (await readMemberToken(directory)) ?? (await saveMemberToken(directory, access.pass ?? newToken(node.random)));
      access.pass = pass;
      const isKnown = users.nodes?.some((each) => each.store === store && each.hash === hashOf(pass)) === true;
      if (!isKnown && stage.kind === "member" && configuration !== undefined) {
        const members = membersOf(configuration).map((member) => member.store);
        const change = { kind: "addNode", node: { store, hash: hashOf(pass) }, members } as const;
        await updateUsers(node, change, operator, clock.now() + requestTimeoutMs);
      }
      isTrying = false;
      // The node may be about to become a member.
      if (!isKnown && stage.kind !== "member") clock.after(retryMs, () => void look());
    } catch (error) {
      log.debug({ err: error }, "failed to register this node's member token; retrying");
      isTrying = false;
      clock.after(retryMs, () => void look());
    }
  };
  access.pass ??= newToken(node.random);
  access.onChange(() => void look());
  void look();
}

async function saveMemberToken(directory: string, pass: string): Promise<string> {
  await writeSmallFile(join(directory, fileName), `${pass}\n`, { mode: 0o600 });
  return pass;
}
