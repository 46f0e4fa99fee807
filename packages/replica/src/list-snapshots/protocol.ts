import type { Member } from "@quorate/membership";
import { type PeerConnection, listProtocol } from "../api/ports.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface VoterOptions extends Pick<Dependencies, "self" | "currentConfiguration"> {
  readonly exchange: Pick<Dependencies["exchange"], "connectionTo">;
}

/** Whether both ends of a connection are known to have the messages of lists. */
export function supportsLists({ protocol = 0, localProtocol }: PeerConnection): boolean {
  return Math.min(protocol, localProtocol) >= listProtocol;
}

export function otherVotersOf({ self, currentConfiguration }: VoterOptions): readonly Member[] {
  return currentConfiguration.dataQuorumContext().members.filter(({ store }) => store !== self);
}

/** Whether some voter lacks the messages of lists, or has not declared its protocol version. */
export function mayHaveOlderVoter(options: VoterOptions): boolean {
  return otherVotersOf(options).some((member) => !supportsLists(options.exchange.connectionTo(member)));
}

/** Returns a voter that has declared a protocol version without the messages of lists. */
export function findOlderVoter(options: VoterOptions): Member | undefined {
  return otherVotersOf(options).find((member) => {
    const connection = options.exchange.connectionTo(member);
    return connection.protocol !== undefined && !supportsLists(connection);
  });
}
