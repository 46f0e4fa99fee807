import type { Change, Current } from "@quorate/replica";
import { requestDeadline } from "../base/deadline.ts";
import { leasePrefix } from "./content.ts";
import { endLease } from "./lease.ts";
import type { LeaseContext } from "./permissions.ts";

/**
 * Deletes a lease or a key whose TTL has elapsed since `renewal` (R24). Resolves with undefined if it is gone, or with
 * its current value if it was renewed or overwritten.
 */
export async function deleteExpired(
  node: LeaseContext,
  register: string,
  renewal: string,
): Promise<Current | undefined> {
  if (register.startsWith(leasePrefix)) {
    const ended = await endLease(node, register, renewal);
    return ended.kind === "renewed" ? ended.current : undefined;
  }
  const change: Change<Current | undefined> = (current) =>
    current?.revision === renewal ? { kind: "delete", output: undefined } : { kind: "keep", output: current };
  return (await node.replica().change(register, change, requestDeadline(node))).output;
}
