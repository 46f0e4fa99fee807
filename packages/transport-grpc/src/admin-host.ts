import { messageOf } from "@quorate/primitives";
import { OperationError, type Replica } from "@quorate/replica";
import { type AdminHost, healthFromReplica, invalidArgument, membershipOf } from "@quorate/replica/internal";
import { systemClock } from "./system.ts";
import { placeOf } from "./target.ts";

/** Returns a served replica as the host of the admin service. `opened` returns undefined while the replica opens. */
export function adminHostOf(node: string, opened: () => Replica | undefined): AdminHost {
  const replica = (): Replica => {
    const found = opened();
    if (found === undefined) throw new OperationError("NOT_READY", "not-applied", `${node} is starting`);
    return found;
  };
  return {
    clock: systemClock,
    replica,
    header() {
      const { cluster = "", configuration } = replica().internal.membership();
      return { clusterId: cluster, member: node, epoch: configuration?.epoch ?? 0 };
    },
    membership: () => membershipOf(replica().internal.membership().configuration),
    zoneOf: () => undefined,
    parseAddress,
    isSameAddress: (one, other) => URL.parse(one)?.href === URL.parse(other)?.href,
    health: () => healthFromReplica(replica().status()),
  };
}

function parseAddress(text: string): string {
  let place: ReturnType<typeof placeOf>;
  try {
    place = placeOf(text);
  } catch (error) {
    throw invalidArgument("peer_url", messageOf(error));
  }
  const { host, port, secure } = place;
  if (port === 0 || host === "0.0.0.0" || host === "::")
    throw invalidArgument("peer_url", `peer URL must be an address that other nodes can connect to, got "${text}"`);
  return `${secure ? "https" : "http"}://${host.includes(":") ? `[${host}]` : host}:${port}`;
}
