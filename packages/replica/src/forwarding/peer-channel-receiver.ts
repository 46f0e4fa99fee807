import type { ProposerId } from "@quorate/synod";
import type { ChangeAssessor } from "../api/change-assessor.ts";
import type { Frame, RelayBody, RelayReply } from "../api/frame.ts";
import type { PeerChannelHandler } from "../api/peer-channel.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { Distances } from "../placement/distances.ts";

export interface PeerChannelReceiverOptions extends Pick<Dependencies, "process" | "currentConfiguration" | "clock"> {
  readonly handler: PeerChannelHandler | undefined;
  readonly changeAssessor?: ChangeAssessor | undefined;
  readonly distances: Pick<Distances, "serve">;
}

/**
 * Passes each peer channel request to the handler at most once, although the network may duplicate frames. Otherwise a
 * transaction whose comparison failed could succeed later, after its client was informed that it had no effect (R16).
 */
export class PeerChannelReceiver {
  readonly #options: PeerChannelReceiverOptions;
  /** The highest sequence number from each process of a member. It grows by one entry when a member restarts. */
  readonly #highest = new Map<ProposerId, number>();

  constructor(options: PeerChannelReceiverOptions) {
    this.#options = options;
  }

  receive(
    { cluster, from }: Pick<Frame, "cluster" | "from">,
    body: RelayBody,
    reply: (body: RelayReply) => void,
  ): void {
    const { process, currentConfiguration, clock, handler, distances, changeAssessor } = this.#options;
    const respond = (response: Uint8Array | undefined): void => reply({ kind: "relayed", response });
    if (changeAssessor !== undefined && currentConfiguration.configuration === undefined)
      return void changeAssessor.serveAsCandidate(body.request).then(respond, () => respond(undefined));
    const isFromMember =
      cluster === currentConfiguration.context().cluster && currentConfiguration.memberOf(from.store) !== undefined;
    const distance = isFromMember ? distances.serve(body.request) : undefined;
    if (distance !== undefined) return respond(distance);
    // A request addressed to an earlier process of this node may already have been served by that process.
    const isNew = body.process === process && body.sequence > (this.#highest.get(from.process) ?? 0);
    if (handler === undefined || !isFromMember || !isNew) return respond(undefined);
    this.#highest.set(from.process, body.sequence);
    const serve = async (): Promise<Uint8Array> => handler(body.request, from.store, clock.now() + body.timeoutMs);
    serve().then(respond, () => respond(undefined));
  }
}
