import type { StoreId } from "@quorate/synod";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import type { Ballots } from "./acceptor/ballots.ts";
import type { StartHistory } from "./acceptor/start-history.ts";
import { LostDataError } from "./api/error.ts";
import type { AnswerBody, Frame, FrameHeader } from "./api/frame.ts";
import type { Clock, Link } from "./api/ports.ts";
import { peerProtocol } from "./api/protocol.ts";
import type { Collection } from "./collection/collection.ts";
import type { ConfigurationInForce } from "./membership/configuration-in-force.ts";
import type { ForwardReceiver } from "./forward-receiver.ts";
import type { RelayReceiver } from "./forwarding/relay-receiver.ts";
import type { Repair } from "./repair/repair.ts";
import type { Exchange } from "./rounds/exchange.ts";
import type { Outbox } from "./rounds/outbox.ts";
import type { Peers } from "./rounds/peers.ts";
import type { WallClocks } from "./rounds/wall-clocks.ts";

/** The components of a replica that process incoming frames. */
export interface ReceivingParts {
  readonly self: StoreId;
  readonly host: AcceptorHost;
  readonly exchange: Exchange;
  readonly peers: Peers;
  readonly walls: WallClocks;
  readonly inForce: ConfigurationInForce;
  readonly ballots: Ballots;
  readonly startHistory: StartHistory;
  readonly collection: Collection;
  readonly repair: Repair;
  readonly forwardReceiver: ForwardReceiver;
  readonly relayReceiver: RelayReceiver;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly onFatal: (error: Error) => void;
}

const unknownMessage = `unsupported message: this node supports peer protocol versions up to ${peerProtocol}`;

/** Dispatches a frame: requests to the acceptor, and replies to the attempts that wait for them. */
export function receive(parts: ReceivingParts, frame: Frame, link: Link): void {
  const { host, exchange, inForce, ballots, collection, repair, outbox, self, startHistory, onFatal } = parts;
  // If a peer saw a durable batch that the next process did not find on disk, the store lost data and must not vote
  // (R19). Later batches have reused the lost sequence numbers, so compare with the number at which that next process
  // started.
  const lost = frame.to === self && frame.seen.find(({ process, durable }) => durable > startHistory.limitOf(process));
  if (lost) {
    const limit = startHistory.limitOf(lost.process);
    const detail = `${frame.from.node} saw batch ${lost.durable} of this store reported as durable, but the store's last batch at startup was ${limit}`;
    onFatal(new LostDataError(detail));
    return;
  }
  if (frame.to === self) host.checkedBy(frame.from.store);
  parts.peers.heard(frame.from.store, frame.from.process, parts.clock.now(), link.protocol);
  exchange.heard(frame.from.store, link);
  inForce.hears(frame);
  parts.walls.heard(frame.from.store, frame.from.process, frame);
  parts.peers.hasRoom(frame.from.store, frame.isFull !== true);
  parts.peers.setLeaving(frame.from.store, frame.isLeaving === true);
  host.sees(frame.from.store, { process: frame.from.process, durable: frame.durable });
  collection.hears(frame.from.store);
  repair.hears(frame);
  const { cluster, to, epoch, configuration } = frame;
  const header: FrameHeader = { cluster, to, epoch, configuration };
  const back: FrameHeader = { cluster, to: frame.from.store, epoch, configuration };
  for (const message of frame.messages) {
    if (message.kind === "answer") {
      const isOurs = message.process === ballots.proposer && cluster === inForce.context().cluster;
      if (isOurs && message.body.kind === "refused") inForce.refused(frame.from.store, message.body);
      exchange.receive(frame, message);
      continue;
    }
    const { attempt, body } = message;
    const { process } = frame.from;
    const answerBy = (way: Link) => (said: AnswerBody) =>
      outbox.post(way, back, { kind: "answer", attempt, process, body: said });
    if (body.kind === "relay") {
      parts.relayReceiver.receive(frame, body, answerBy(link));
      continue;
    }
    if (body.kind !== "forward") {
      host.ask(header, body, frame.from.node, answerBy(link));
      continue;
    }
    const member = inForce.memberOf(frame.from.store);
    // Reply on the connection that accepts use, to preserve their order.
    const way = member === undefined ? link : exchange.wayTo(member);
    parts.forwardReceiver.receive(header, process, body, answerBy(way));
  }
  for (const attempt of frame.unread ?? []) {
    const body = { kind: "refused", why: "unknown-message", detail: unknownMessage } as const;
    outbox.post(link, back, { kind: "answer", attempt, process: frame.from.process, body });
  }
}
