import type { Encrypt } from "@quorate/transport-grpc";
import { ExitCode } from "../../base/exit-code.ts";
import { passIn } from "../security/member-token.ts";
import { formatUrl } from "@quorate/services/base/url";
import { AskError, neighbourAt } from "./peer-client.ts";
import type { StartOptions } from "../settings/options.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import { memberNote } from "../member-note.ts";

/**
 * Throws a {@link StartRefusal} if the member whose store this directory holds runs elsewhere. Two processes would vote
 * for one store then, and as soon as the others heard both, each would look as if it had lost what the other one wrote
 * (R12, R19).
 */
export async function refuseCopy({ dataDirectory, listen }: StartOptions, encrypt: Encrypt | undefined): Promise<void> {
  const note = await memberNote.read(dataDirectory);
  // What is bound here leads to nobody else.
  if (note === undefined || note.address === formatUrl(listen)) return;
  const { node, cluster, stores, address } = note;
  const isSecure = address.startsWith("https:");
  const neighbour = neighbourAt(
    address,
    new AbortController().signal,
    isSecure ? encrypt : undefined,
    await passIn(dataDirectory),
  );
  try {
    const { header, members } = await neighbour.members();
    // Where the address leads here, by a proxy or a name, nothing is answered yet.
    if (header?.clusterId !== cluster || header.member !== node) return;
    if (!members.some(({ name, storeId }) => name === node && stores.includes(storeId))) return;
  } catch (error) {
    if (error instanceof AskError) return;
    throw error;
  } finally {
    neighbour.close();
  }
  const message =
    `${node} runs at ${address} with the store that ${dataDirectory} holds, too, so one is a copy of the other. ` +
    "To move the member, stop it there first. To try a backup out, start it where it reaches no member of its cluster.";
  throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}
