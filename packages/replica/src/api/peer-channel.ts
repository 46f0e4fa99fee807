import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Placement } from "./placement.ts";

/**
 * Sends an application's requests to one member, the coordinator, so that conflicting transactions run on one node and
 * can commit as a group. The choice of coordinator is only a hint: any node may run any transaction at any time.
 */
export interface PeerChannel {
  /** Decides which member should run a transaction or a background task. */
  readonly placement: Placement;
  /** The typical latency of a Paxos prepare or accept phase on this node. Callers derive their timeouts from it. */
  readonly phaseMs: number;
  /** Whether the round trip to a member is short, as within one region. */
  isNear(store: StoreId): boolean;
  /**
   * Returns {@link Placement.preferred}, which coordinates conflicting transactions. Returns undefined if that is this
   * node.
   */
  coordinator(): StoreId | undefined;
  /**
   * Passes a request to the {@link PeerChannelHandler} of a member, at most once. Resolves with the response, or with
   * undefined if none arrives promptly. The handler may then have run, or may still run at any later time.
   */
  send(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined>;
  /**
   * Like {@link PeerChannel.send}, but waits until the deadline, and does not treat a timeout as a failure of the
   * member.
   */
  ask(store: StoreId, request: Uint8Array, deadline: number): Promise<Uint8Array | undefined>;
  /**
   * Like {@link PeerChannel.ask}, but also for a probed node with a blank store, whose `ChangeAssessor` serves the request.
   * Resolves with "declined" if the node does not serve it.
   */
  askNode(node: Member, request: Uint8Array, deadline: number): Promise<Uint8Array | "declined" | undefined>;
  /** Excludes a member from being the coordinator for a short time, for example because it is shutting down. */
  avoid(store: StoreId): void;
}

/** Serves a request that the member `origin` sent with {@link PeerChannel.send}. The response must fit in a frame. */
export type PeerChannelHandler = (request: Uint8Array, origin: StoreId, deadline: number) => Promise<Uint8Array>;
