import type { PlanEntry } from "../plan.ts";
import { roleFields } from "../roles.ts";
import type { Probing } from "./change-state.ts";

/**
 * Accepts the unconfirmed new address of each member at whose current address a probe has found another member (R44).
 * That address is known to be wrong, and addresses are unique, so a member that is down would otherwise keep the other
 * one from recording it. The displaced member counts as running only if it answers a heartbeat.
 */
export function acceptDisplacedMembers(stage: Probing): Probing {
  const { joining, current } = stage;
  const entries = stage.entries.map((entry): PlanEntry => {
    if (entry.kind === "keep" || entry.replaced || entry.present === undefined) return entry;
    const { target, present } = entry;
    const occupant = joining.get(present.address);
    const isDisplaced = current.configuration.members.some(({ store }) => store === occupant?.store);
    if (!isDisplaced || joining.has(target.address)) return entry;
    const { node, store } = present;
    return { kind: "keep", member: { node, store, address: target.address, ...roleFields(target.role) } };
  });
  return { ...stage, entries };
}
