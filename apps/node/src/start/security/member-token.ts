import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { membersOf } from "@quorate/membership";
import { writeSmallFile } from "../../base/small-file.ts";
import { hashOf, newToken } from "@quorate/services/auth/caller";
import { operator } from "@quorate/services/auth/change";
import { updateUsers } from "@quorate/services/auth/update-users";
import type { Services } from "@quorate/services/assembly/services";

// A member asks others for something while it starts: whether it has moved, or that they replace its damaged store. So each has
// a token of its own beside its store, which is good as long as that store is a member's.

const fileName = "quorate-pass";
/** Without a quorum it is tried again. */
const againMs = 1_000;

/** The token of the node whose directory this is; undefined as long as its cluster has had no users. */
export async function passIn(directory: string): Promise<string | undefined> {
  try {
    return (await readFile(join(directory, fileName), "utf8")).trim() || undefined;
  } catch {
    return undefined;
  }
}

/** Makes this node known to the others as soon as there are users, and whenever they do not know it. */
export function introduceSelf(node: Services, directory: string): void {
  const { access, clock, requestTimeoutMs, leaseExpiry, log } = node;
  let isTrying = false;
  const look = async (): Promise<void> => {
    const { users } = access.userIndex;
    if (isTrying || !users.isEnabled || leaseExpiry.isStopped) return;
    isTrying = true;
    try {
      const { store, configuration, stage } = node.replica().status();
      const pass = (await passIn(directory)) ?? (await keepPass(directory, access.pass ?? newToken(node.random)));
      access.pass = pass;
      const isKnown = users.nodes?.some((each) => each.store === store && each.hash === hashOf(pass)) === true;
      if (!isKnown && stage.kind === "member" && configuration !== undefined) {
        const members = membersOf(configuration).map((member) => member.store);
        const change = { kind: "addNode", node: { store, hash: hashOf(pass) }, members } as const;
        await updateUsers(node, change, operator, clock.now() + requestTimeoutMs);
      }
      isTrying = false;
      // It may be a member in a moment.
      if (!isKnown && stage.kind !== "member") clock.after(againMs, () => void look());
    } catch (error) {
      log.debug({ err: error }, "the other nodes do not know the pass of this one yet");
      isTrying = false;
      clock.after(againMs, () => void look());
    }
  };
  access.pass ??= newToken(node.random);
  access.onChange(() => void look());
  void look();
}

async function keepPass(directory: string, pass: string): Promise<string> {
  await writeSmallFile(join(directory, fileName), `${pass}\n`, { mode: 0o600 });
  return pass;
}
