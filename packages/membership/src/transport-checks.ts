import type { Member } from "./configuration.ts";

/** Whether a node at this address would be the only member whose traffic is not encrypted (R31). */
export function breaksEncryption(members: readonly Member[], address: string): boolean {
  return /^http:/i.test(address) && members.every((member) => /^https:/i.test(member.address));
}
