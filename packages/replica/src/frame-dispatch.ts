import type { StoreId } from "@quorate/synod";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import type { Ballots } from "./acceptor/ballots.ts";
import type { StartHistory } from "./acceptor/start-history.ts";
import { LostDataError } from "./api/error.ts";
import type { ResponseBody, Frame, FrameHeader } from "./api/frame.ts";
import type { Clock, PeerConnection } from "./api/ports.ts";
import { peerProtocol } from "./api/protocol.ts";
import type { GarbageCollector } from "./gc/garbage-collector.ts";
import type { CurrentConfiguration } from "./membership/current-configuration.ts";
import type { ForwardReceiver } from "./forward-receiver.ts";
import type { PeerChannelReceiver } from "./forwarding/peer-channel-receiver.ts";
import type { Repair } from "./repair/repair.ts";
import type { Exchange } from "./peers/exchange.ts";
import type { Outbox } from "./peers/outbox.ts";
import type { Peers } from "./peers/peers.ts";
import type { WallClocks } from "./peers/wall-clocks.ts";

/** The components of a replica that process incoming frames. */
export interface ReceivingParts {
  readonly self: StoreId;
  readonly host: AcceptorHost;
  readonly exchange: Exchange;
  readonly peers: Peers;
  readonly wallClocks: WallClocks;
  readonly currentConfiguration: CurrentConfiguration;
  readonly ballots: Ballots;
  readonly startHistory: StartHistory;
  readonly collection: GarbageCollector;
  readonly repair: Repair;
  readonly forwardReceiver: ForwardReceiver;
  readonly relayReceiver: PeerChannelReceiver;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly onFatal: (error: Error) => void;
}

const unknownMessage = `unsupported message: this node supports peer protocol versions up to ${peerProtocol}`;

/** Dispatches a frame: requests to the acceptor, and replies to the attempts that wait for them. */
export function dispatchFrame(parts: ReceivingParts, frame: Frame, link: PeerConnection): void {
  const { host, exchange, currentConfiguration, ballots, collection, repair, outbox, self, startHistory, onFatal } =
    parts;
  // If a peer saw a durable batch that the next process did not find on disk, the store lost data and must not vote
  // (R19). Later batches have reused the lost sequence numbers, so compare with the number at which that next process
  // started.
  const lost =
    frame.to === self && frame.seen.find(({ process, durable }) => durable > startHistory.batchLimitOf(process));
  if (lost) {
    const limit = startHistory.batchLimitOf(lost.process);
    const detail = `${frame.from.node} saw batch ${lost.durable} of this store reported as durable, but the store's last batch at startup was ${limit}`;
    onFatal(new LostDataError(detail));
    return;
  }
  if (frame.to === self) host.checkedBy(frame.from.store);
  parts.peers.recordFrame(frame.from.store, frame.from.process, parts.clock.now(), link.protocol);
  exchange.recordConnection(frame.from.store, link);
  currentConfiguration.onFrame(frame);
  parts.wallClocks.recordFrame(frame.from.store, frame.from.process, frame);
  parts.peers.setHasSpace(frame.from.store, frame.isFull !== true);
  parts.peers.setLeaving(frame.from.store, frame.isLeaving === true);
  host.recordSighting(frame.from.store, { process: frame.from.process, durable: frame.durable });
  collection.onFrameFrom(frame.from.store);
  repair.onFrame(frame);
  const { cluster, to, epoch, configuration } = frame;
  const header: FrameHeader = { cluster, to, epoch, configuration };
  const replyHeader: FrameHeader = { cluster, to: frame.from.store, epoch, configuration };
  for (const message of frame.messages) {
    if (message.kind === "answer") {
      const isOurs = message.process === ballots.proposer && cluster === currentConfiguration.context().cluster;
      if (isOurs && message.body.kind === "refused") currentConfiguration.onRejected(frame.from.store, message.body);
      exchange.receive(frame, message);
      continue;
    }
    const { attempt, body } = message;
    const { process } = frame.from;
    const responderFor = (connection: PeerConnection) => (response: ResponseBody) =>
      outbox.post(connection, replyHeader, { kind: "answer", attempt, process, body: response });
    if (body.kind === "relay") {
      parts.relayReceiver.receive(frame, body, responderFor(link));
      continue;
    }
    if (body.kind !== "forward") {
      host.submit(header, body, frame.from.node, responderFor(link));
      continue;
    }
    const member = currentConfiguration.memberOf(frame.from.store);
    // Reply on the connection that accepts use, to preserve their order.
    const connection = member === undefined ? link : exchange.connectionTo(member);
    parts.forwardReceiver.receive(header, process, body, responderFor(connection));
  }
  for (const attempt of frame.unread ?? []) {
    const body = { kind: "refused", why: "unknown-message", detail: unknownMessage } as const;
    outbox.post(link, replyHeader, { kind: "answer", attempt, process: frame.from.process, body });
  }
}
