import type { Member } from "@quorate/membership";
import { type HeartbeatResponseReceived, type HeartbeatRequest, services } from "@quorate/protos/codecs";
import type { BaseContext } from "../../store/base/context.ts";
import type { ServiceError } from "../../store/base/error.ts";
import type { Connect, Metadata, NodeConnection } from "./port.ts";
import { type Callee, callUnary, connectWithin } from "./unary.ts";

/** The interval between two heartbeats to one voter. */
const heartbeatMs = 1_000;
/** The heartbeat interval while the voter is not serving. */
const retryMs = 250;
/** New calls avoid a voter whose heartbeat response takes longer than this. */
const slowMs = 500;

/** What a voter connection needs from its owner. */
export interface ConnectionOwner extends Pick<BaseContext, "clock" | "requestTimeoutMs"> {
  readonly connect: Connect;
  heartbeat(): { readonly request: HeartbeatRequest; readonly metadata: Metadata };
  /** Returns whether the response comes from this node's cluster, and accepts this node as one of its own. */
  onHeartbeatResponse(response: HeartbeatResponseReceived): boolean;
  onFailure(error: ServiceError): void;
  /** Called after each heartbeat, when the state of the connection may have changed. */
  onChange(): void;
}

/** The connection to one voter, which heartbeats keep open and verify. */
export class VoterConnection {
  readonly member: Member;
  /** Whether a voter that reaches a quorum responded promptly to the last heartbeat, and no call has failed since. */
  isServing = false;
  /** Whether the last heartbeat could not be sent, or got no response from this voter. */
  isLost = false;
  readonly #owner: ConnectionOwner;
  #connection: NodeConnection | undefined;
  /**
   * A client's credentials go only to a node that has responded to a heartbeat on this connection. Another program at
   * the same URL could otherwise read them, or ignore them and grant this node's own rights.
   */
  #isVerified = false;
  #cancel: () => void = () => {};
  #isClosed = false;

  constructor(owner: ConnectionOwner, member: Member) {
    this.#owner = owner;
    this.member = member;
    void this.#runHeartbeat();
  }

  /** The target for calls to this voter; undefined while the connection cannot carry a call. */
  get callee(): Callee | undefined {
    const connection = this.#connection;
    if (this.#isClosed || !this.#isVerified || connection?.isOpen !== true) return undefined;
    return { clock: this.#owner.clock, connection, name: this.member.node };
  }

  get isTransferring(): boolean {
    return this.#connection?.isTransferring === true;
  }

  /** Stops the heartbeats. Calls in progress continue, unless `abortsCalls` is set. */
  close(abortsCalls = false): void {
    this.#isClosed = true;
    this.#cancel();
    if (abortsCalls) this.#connection?.destroy();
    else this.#connection?.retire();
  }

  async #runHeartbeat(): Promise<void> {
    const owner = this.#owner;
    const { clock, requestTimeoutMs } = owner;
    if (this.#connection?.isOpen !== true) {
      this.#isVerified = false;
      this.isServing = false;
      this.#connection?.retire();
      const attempt = owner.connect(this.member.address);
      this.#cancel = attempt.cancel;
      this.#connection = await connectWithin(clock, attempt, requestTimeoutMs);
    }
    if (this.#isClosed) return this.#connection?.retire();
    if (this.#connection !== undefined) await this.#sendHeartbeat(this.#connection);
    if (this.#isClosed) return;
    this.isLost = this.callee === undefined;
    this.#cancel = clock.after(this.isServing ? heartbeatMs : retryMs, () => void this.#runHeartbeat());
    owner.onChange();
  }

  async #sendHeartbeat(connection: NodeConnection): Promise<void> {
    const owner = this.#owner;
    const { clock, requestTimeoutMs } = owner;
    const { request, metadata } = owner.heartbeat();
    const callee = { clock, connection, name: this.member.node };
    const cancelTimer = clock.after(slowMs, () => void (this.isServing &&= this.isTransferring));
    try {
      const call = callUnary(callee, services.Standby.Heartbeat, request, requestTimeoutMs, metadata);
      const response = await call.response;
      if (this.#isClosed) return;
      this.#isVerified = owner.onHeartbeatResponse(response) && response.storeId === this.member.store;
      this.isServing = this.#isVerified && response.serving;
    } catch (error) {
      this.isServing = false;
      // Closing the connection also ends the watches and lock waits on an unresponsive voter, so that their clients can
      // move.
      if ((error as ServiceError).outcome === "unknown") connection.destroy();
      else owner.onFailure(error as ServiceError);
    } finally {
      cancelTimer();
    }
  }
}
