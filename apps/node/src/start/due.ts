import { fireAlarm } from "@quorate/services/alarms/fire";
import { endLease, rankOf } from "@quorate/services/leases/lease";
import type { Node } from "@quorate/services/assembly/services";

/** From now on this node ends leases and rings alarms, if it is a member. */
export function beginWhatIsDue(node: Node): void {
  const ranking = { rankOf: (register: string) => rankOf(node, register) };
  node.leaseExpiry.begin({
    ...ranking,
    end: async (register, revision) => {
      const ended = await endLease(node, register, revision, node.clock.now() + node.requestTimeoutMs);
      return ended.kind === "renewed" ? ended.current : undefined;
    },
  });
  node.alarms.begin({
    ...ranking,
    time: () => node.replica().time?.(),
    ring: (register, alarm) => fireAlarm(node, register, alarm),
  });
}
