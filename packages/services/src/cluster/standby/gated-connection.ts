import { type SessionFailure, services } from "@quorate/protos/codecs";
import type { Clock } from "@quorate/replica";
import { smallBytes } from "../../store/admission/cost.ts";
import type { Gate } from "../../store/admission/gate.ts";
import type { Permit } from "../../store/admission/lane.ts";
import type { Reservation } from "../../store/admission/responses.ts";
import { toSessionFailure } from "../../store/base/error.ts";
import type { CallEvents, ClientCall, Connect, Ending, NodeConnection } from "./port.ts";

/** What the calls to voters need from their node. */
export interface GatedContext {
  readonly clock: Pick<Clock, "now" | "after" | "defer">;
  readonly gate: Pick<Gate, "responses" | "watchEvents" | "pauseRelayed" | "refuseRelayed">;
}

const { Standby, Watch } = services;

/** A call keeps the memory for its window between its large messages, or newer calls would end it before it is done. */
const keepWindowMs = 1_000;

/** Passes the responses of voters through the gate (R86). Only the voter knows their size in advance. */
export function gateConnections(node: GatedContext, connect: Connect): Connect {
  const gated = (connection: NodeConnection): NodeConnection => ({
    get isOpen() {
      return connection.isOpen;
    },
    get isTransferring() {
      return connection.isTransferring === true;
    },
    call: (path, timeoutMs, events, metadata) =>
      path === Standby.Heartbeat.path
        ? connection.call(path, timeoutMs, events, metadata)
        : new GatedCall(node, path, timeoutMs, events, (own) => connection.call(path, timeoutMs, own, metadata)),
    destroy: () => connection.destroy(),
    retire: () => connection.retire(),
  });
  return (url) => {
    const { ready, cancel } = connect(url);
    return { ready: ready.then((connection) => connection && gated(connection)), cancel };
  };
}

/**
 * Receives a large message only with a reservation, and pauses until then. A paused call still receives its flow
 * control window, so it is ended if there is no memory for that either.
 */
class GatedCall implements ClientCall {
  readonly #node: GatedContext;
  readonly #events: CallEvents;
  readonly #call: ClientCall;
  readonly #reservation: Reservation;
  /** The end of a unary call's wait. Its response reaches the client only after the call has ended. */
  readonly #waitsUntilMs: number | undefined;
  /** The size of the large message that is arriving, or 0. */
  #arrivingBytes = 0;
  #state: "unreserved" | "waiting" | "reserved" | "ended" = "unreserved";
  #isPausedByReader = false;
  #isPaused = false;
  #window: Permit | undefined;
  #cancelWindowTimer: (() => void) | undefined;
  #cancelTimer: (() => void) | undefined;
  #refusal: SessionFailure | undefined;
  #turn: Promise<void> | undefined;

  constructor(
    node: GatedContext,
    path: string,
    timeoutMs: number | undefined,
    events: CallEvents,
    start: (events: CallEvents) => ClientCall,
  ) {
    const { gate, clock } = node;
    this.#node = node;
    this.#events = events;
    this.#reservation = (path === Watch.Watch.path ? gate.watchEvents : gate.responses).reserve();
    this.#waitsUntilMs = path === Standby.Call.path ? clock.now() + (timeoutMs ?? Infinity) / 2 : undefined;
    this.#call = start({
      arriving: (bytes) => this.#onArriving(bytes),
      message: (bytes) => this.#onMessage(bytes),
      drained: () => events.drained?.(),
      ended: (ending) => this.#onEnded(ending),
    });
  }

  write(message: Uint8Array): boolean {
    return this.#call.write(message);
  }

  end(): void {
    this.#call.end();
  }

  pause(): void {
    this.#isPausedByReader = true;
    this.#update();
  }

  resume(): void {
    this.#isPausedByReader = false;
    this.#update();
  }

  cancel(): void {
    this.#stop();
    this.#call.cancel();
    // A paused stream does not report its end.
    this.#call.resume();
  }

  #onArriving(bytes: number): void {
    if (bytes <= smallBytes || this.#arrivingBytes > 0) return;
    this.#arrivingBytes = bytes;
    this.#update();
  }

  #onMessage(message: Buffer): void {
    if (this.#refusal !== undefined) return;
    this.#arrivingBytes = 0;
    this.#events.message(message);
    if (this.#waitsUntilMs !== undefined || this.#state === "unreserved" || this.#state === "ended") return;
    this.#state = "unreserved";
    // The reader counts the message in this turn of the event loop, and waiting calls proceed only in the next.
    void this.#reservation.resize(0);
    this.#update();
  }

  #onEnded(ending: Ending): void {
    this.#stop();
    this.#events.ended(this.#refusal ?? ending);
  }

  #update(): void {
    if (this.#state === "unreserved" && this.#arrivingBytes > 0 && !this.#isPausedByReader) this.#reserve();
    if (this.#state === "ended") return;
    const mustPause = this.#state === "waiting" || this.#isPausedByReader;
    this.#cancelWindowTimer?.();
    if (this.#window !== undefined && !mustPause && this.#arrivingBytes === 0)
      this.#cancelWindowTimer = this.#node.clock.after(keepWindowMs, () => this.#releaseWindow());
    if (mustPause === this.#isPaused) return;
    this.#isPaused = mustPause;
    if (!mustPause) return this.#call.resume();
    this.#window ??= this.#node.gate.pauseRelayed();
    if (this.#window === undefined) this.#refuse();
    else this.#call.pause();
  }

  #releaseWindow(): void {
    this.#window?.release();
    this.#window = undefined;
  }

  #reserve(): void {
    const { clock } = this.#node;
    const turn = this.#reservation.resize(this.#arrivingBytes);
    this.#state = turn === undefined ? "reserved" : "waiting";
    if (turn === undefined) return;
    if (Number.isFinite(this.#waitsUntilMs))
      this.#cancelTimer = clock.after(Math.max(0, Number(this.#waitsUntilMs) - clock.now()), () => this.#refuse());
    this.#turn = turn;
    void turn.then(() => {
      // Resizing resolves the previous turn, which would resize again without end.
      if (this.#state !== "waiting" || this.#turn !== turn) return;
      this.#cancelTimer?.();
      this.#state = "unreserved";
      this.#update();
    });
  }

  #refuse(): void {
    this.#refusal = toSessionFailure(this.#node.gate.refuseRelayed());
    this.cancel();
  }

  #stop(): void {
    this.#state = "ended";
    this.#cancelTimer?.();
    this.#cancelWindowTimer?.();
    this.#releaseWindow();
    void this.#reservation.resize(0);
  }
}
