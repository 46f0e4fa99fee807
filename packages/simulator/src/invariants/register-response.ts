import type { ResponseBody, Message, PeerResponse } from "@quorate/replica";

/**
 * The response kinds that reveal no register state, and are therefore exempt from the membership and epoch checks. New
 * kinds are checked unless listed here.
 */
const exemptKinds: ReadonlySet<Message["body"]["kind"]> = new Set<ResponseBody["kind"]>([
  "installed",
  "announced",
  "adopted",
  "probed",
  "reserved",
  "attempted",
  "chosen",
  // Like "chosen", this is the result of complete Paxos rounds, each of which is checked on its own.
  "relayed",
  "declined",
  "refused",
  "released",
  // The records of a backup snapshot belong to the snapshot's epoch (M11).
  "recordPage",
]);

/** Whether a message is a response that a store may send only as a member, in its adopted epoch. */
export function isRegisterResponse(message: Message): message is PeerResponse {
  return message.kind === "answer" && !exemptKinds.has(message.body.kind);
}
