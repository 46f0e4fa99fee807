import { backoffMs } from "./backoff.ts";
import { type ProbeListener, probe } from "./connection-probe.ts";
import type { GrpcTransportOptions } from "./options.ts";
import { type End, PeerStream, type StreamHooks } from "./peer-stream.ts";
import { reasonOf } from "./codec/split.ts";
import { placeOf } from "./target.ts";

/** What there is to reach an address with. Both throw if the address is none. */
export interface Endpoint {
  /** Begins a stream, whose other end is to greet within `timeoutMs`. */
  open(timeoutMs: number, hooks: StreamHooks): PeerStream;
  /** See {@link probe}. */
  probe(listener: ProbeListener): () => void;
}

/** What a stream without encryption ends with where TLS is spoken: the answer there is none of HTTP/2. */
const tlsMismatch = /Protocol error/;

/**
 * The way to a peer's URL. A peer may have been started anew with TLS before the others hear of its new address, and may
 * never tell them if nobody finds it: it is tried with TLS then. The other way round nothing is ever tried.
 */
export function endpointOf(address: string, options: GrpcTransportOptions): Endpoint {
  const secureAddress = address.replace(/^http:/i, "https:");
  let isSecure = false;
  return {
    open(timeoutMs, hooks) {
      let isKnown = false;
      return new PeerStream(isSecure ? secureAddress : address, options, timeoutMs, {
        greeted(stream, hello) {
          isKnown = true;
          hooks.greeted(stream, hello);
        },
        received: (stream, bytes) => hooks.received(stream, bytes),
        ended(stream, end) {
          if (!isKnown) isSecure = !isSecure && options.encrypt !== undefined && tlsMismatch.test(end.reason);
          hooks.ended(stream, end);
        },
      });
    },
    probe: (listener) => probe(placeOf(address), options.clock, listener),
  };
}

/** What an approach asks and tells its link, beside what the streams tell that it hands over. */
export interface DialerHooks extends StreamHooks {
  /** Whether anybody waits for a stream. */
  isWanted(): boolean;
  /** An attempt came to nothing. */
  failed(end: End): void;
  /** There is an attempt, or will be, or no more. */
  turned(isOn: boolean): void;
}

/** A first attempt goes by itself for so long before it is looked whether a new one would get further. */
const aloneMs = 250;

/** The pause after a failure of the network; who refuses this node is left alone for longer and longer. */
const pauseMostMs = 200;

/** An attempt that was connected and not greeted is alone for this long, or so many times what a connection takes. */
const greetingMs = 1_000;
const greetingFactor = 6;

/** After silence the next attempt is waited for twice as long, so many times. */
const doublingsMax = 3;

/**
 * Gets a stream to an address as soon as one can be had. The network repeats what it lost after ever longer pauses, so
 * that an attempt begun during a cut goes on sleeping when the cut is over: many small ones tell when to make it anew.
 *
 * The new one is made beside the eldest, which goes on: where a busy machine takes connections at once and greets late,
 * attempts that give way to one another would keep two healthy nodes apart for ever.
 */
export class Dialer {
  readonly #endpoint: Endpoint;
  readonly #options: Pick<GrpcTransportOptions, "clock" | "random" | "limits">;
  readonly #hooks: DialerHooks;
  #isOn = false;
  /** The streams that were not greeted yet, the eldest first; two at most. */
  #attempts: readonly PeerStream[] = [];
  #cancelPause: (() => void) | undefined;
  #stopProbing: (() => void) | undefined;
  #failures = 0;
  /** Attempts in a row that met with silence. */
  #silences = 0;
  #quietUntilMs = 0;

  constructor(
    endpoint: Endpoint,
    options: Pick<GrpcTransportOptions, "clock" | "random" | "limits">,
    hooks: DialerHooks,
  ) {
    this.#endpoint = endpoint;
    this.#options = options;
    this.#hooks = hooks;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Begins, unless it has begun. With `isDoubtful` the address may be out of reach, though no attempt failed. */
  begin(isDoubtful: boolean = this.#failures > 0): void {
    if (this.#isSeeking) return;
    this.#turn(true);
    const pauseMs = this.#quietUntilMs - this.#options.clock.now();
    if (pauseMs > 0) this.#after(pauseMs, () => this.#probe());
    else if (isDoubtful || this.#attempts.length > 0) this.#probe();
    else this.#open();
  }

  /** The peer is there: what was waited for has come. */
  hurry(): void {
    this.#failures = 0;
    this.#quietUntilMs = 0;
    if (this.#isSeeking) this.#tryAgain(0);
  }

  /** Ends it, and whatever it has begun. */
  stop(reason: string): void {
    this.#rest();
    this.#endAttempts(reason);
    this.#turn(false);
  }

  /** Whether it begins new attempts, when it is time. */
  get #isSeeking(): boolean {
    return this.#cancelPause !== undefined || this.#stopProbing !== undefined;
  }

  #endAttempts(reason: string): void {
    const attempts = this.#attempts;
    this.#attempts = [];
    for (const attempt of attempts) attempt.end({ kind: "peer-down", reason });
  }

  #turn(isOn: boolean): void {
    if (this.#isOn === isOn) return;
    this.#isOn = isOn;
    this.#hooks.turned(isOn);
  }

  #rest(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    this.#stopProbing?.();
    this.#stopProbing = undefined;
  }

  #after(delayMs: number, task: () => void): void {
    this.#cancelPause = this.#options.clock.after(delayMs, () => {
      this.#cancelPause = undefined;
      task();
    });
  }

  #probe(): void {
    if (this.#stopProbing !== undefined || !this.#isOn) return;
    try {
      this.#stopProbing = this.#endpoint.probe({
        goesOn: () => this.#goesOn(),
        opened: (tookMs) => this.#tryAgain(tookMs),
      });
    } catch (error) {
      this.#giveUp(error);
    }
  }

  /** Whether anybody waits for a stream. If not, what is under way comes to its end, and nothing new is begun. */
  #goesOn(): boolean {
    if (this.#hooks.isWanted()) return true;
    this.#rest();
    if (this.#attempts.length === 0) this.#turn(false);
    return false;
  }

  /** The address takes connections, the last one after so long. */
  #tryAgain(tookMs: number): void {
    const nowMs = this.#options.clock.now();
    if (nowMs < this.#quietUntilMs || !this.#goesOn()) return;
    const [oldest, other] = this.#attempts;
    const last = other ?? oldest;
    if (last !== undefined) {
      const ageMs = nowMs - last.startedAtMs;
      const timeoutMs = Math.max(greetingMs, greetingFactor * tookMs);
      if (last.hasConnected && ageMs < timeoutMs) {
        // The way is whole. Until the last attempt is late, more connections would only keep the peer busy.
        this.#rest();
        return this.#after(timeoutMs - ageMs, () => this.#probe());
      }
      // One that is not connected yet is late as soon as a connection begun after it came about.
      if (!last.hasConnected && ageMs <= tookMs) return;
    }
    if (oldest !== undefined && other !== undefined) {
      this.#attempts = [oldest];
      other.end({ kind: "peer-down", reason: "the connection attempt was replaced by a new one" });
    }
    this.#open();
  }

  #open(): void {
    const hooks = this.#hooks;
    const timeoutMs = this.#options.limits.handshakeMs * 2 ** Math.min(this.#silences, doublingsMax);
    try {
      const attempt = this.#endpoint.open(timeoutMs, {
        greeted: (stream, hello) => {
          this.#attempts = this.#attempts.filter((other) => other !== stream);
          this.#failures = 0;
          this.#silences = 0;
          this.#rest();
          hooks.greeted(stream, hello);
          this.#endAttempts("another connection attempt succeeded");
          this.#turn(false);
        },
        received: (stream, bytes) => hooks.received(stream, bytes),
        ended: (stream, end) => {
          if (!this.#attempts.includes(stream)) return hooks.ended(stream, end);
          if (2 * (this.#options.clock.now() - stream.startedAtMs) > timeoutMs) this.#silences++;
          this.#failed(stream, end);
        },
      });
      this.#attempts = [...this.#attempts, attempt];
      if (!this.#isSeeking) this.#after(aloneMs, () => this.#probe());
    } catch (error) {
      this.#giveUp(error);
    }
  }

  #failed(stream: PeerStream, end: End): void {
    const { clock, limits, random } = this.#options;
    this.#attempts = this.#attempts.filter((other) => other !== stream);
    this.#failures++;
    const pauseMs = backoffMs(this.#failures, limits, random);
    this.#quietUntilMs = clock.now() + (end.kind === "refused" ? pauseMs : Math.min(pauseMostMs, pauseMs));
    this.#hooks.failed(end);
    if (!this.#goesOn() || this.#stopProbing !== undefined) return;
    this.#cancelPause?.();
    this.#after(this.#quietUntilMs - clock.now(), () => this.#probe());
  }

  /** The address is none. */
  #giveUp(error: unknown): void {
    this.#hooks.failed({ kind: "peer-down", reason: reasonOf(error) });
    this.stop("the peer address is invalid");
  }
}
