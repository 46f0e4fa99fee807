import { type Socket, connect, isIP } from "node:net";
import { backoffMs, messageOf, withJitter } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { GrpcTransportOptions } from "./options.ts";
import { PeerStream, type StreamEnd, type StreamHooks } from "./peer-stream.ts";
import { type Place, placeOf } from "./target.ts";

/** The operations for connecting to one address. Both throw if the address is invalid. */
export interface Endpoint {
  /** Opens a stream whose handshake must complete within `timeoutMs`. */
  open(timeoutMs: number, hooks: StreamHooks): PeerStream;
  /** See {@link startProbing}. */
  probe(listener: ProbeListener): () => void;
}

/** The error of a plaintext stream to a TLS port, whose response is not valid HTTP/2. */
const tlsMismatch = /Protocol error/;

/**
 * Returns the endpoint for a peer's URL. A peer may restart with TLS before the others learn its new address, and
 * cannot notify them unless they reach it, so a plaintext URL is retried with TLS after a protocol error. A TLS URL is
 * never downgraded.
 */
export function createEndpoint(address: string, options: GrpcTransportOptions): Endpoint {
  const secureAddress = address.replace(/^http:/i, "https:");
  let isSecure = false;
  return {
    open(timeoutMs, hooks) {
      let hasHandshake = false;
      return new PeerStream(isSecure ? secureAddress : address, options, timeoutMs, {
        onHandshake(stream, hello) {
          hasHandshake = true;
          hooks.onHandshake(stream, hello);
        },
        onReceived: (stream, bytes) => hooks.onReceived(stream, bytes),
        onEnded(stream, end) {
          if (!hasHandshake) isSecure = !isSecure && options.encrypt !== undefined && tlsMismatch.test(end.reason);
          hooks.onEnded(stream, end);
        },
      });
    },
    probe: (listener) => startProbing(placeOf(address), options.clock, listener),
  };
}

/** The dialer's callbacks to its link, in addition to those of the streams that it hands over. */
export interface DialerHooks extends StreamHooks {
  /** Whether a stream is still needed. */
  isWanted(): boolean;
  /** Called when a connection attempt fails. */
  onAttemptFailed(end: StreamEnd): void;
  /** Called when dialing starts or stops. */
  onDialingChanged(isDialing: boolean): void;
}

type DialerOptions = Pick<GrpcTransportOptions, "clock" | "random" | "limits">;

/** How long the first attempt runs before probing starts. */
const probeDelayMs = 250;

/** The maximum pause after a network failure. After a rejection by the peer, the full backoff applies. */
const networkPauseMaxMs = 200;

/**
 * A connected attempt gets this long for its handshake, or `handshakeWaitFactor` times the connect latency, before
 * another attempt starts.
 */
const handshakeWaitMs = 1_000;
const handshakeWaitFactor = 6;

/** The handshake timeout doubles after each consecutive timeout, at most this many times. */
const doublingsMax = 3;

/**
 * Opens a stream to an address as soon as it is reachable. TCP retransmits with exponential backoff, so an attempt made
 * during a partition can stay idle long after it heals. Frequent connection probes detect when to start a new attempt.
 *
 * The oldest attempt continues alongside the new one. A busy peer may accept connections immediately but complete the
 * handshake late, and would never be reached if each attempt replaced the previous one.
 */
export class Dialer {
  readonly #endpoint: Endpoint;
  readonly #options: DialerOptions;
  readonly #hooks: DialerHooks;
  #isDialing = false;
  /** The streams still waiting for their handshake, oldest first. At most two. */
  #attempts: readonly PeerStream[] = [];
  #cancelPause: (() => void) | undefined;
  #stopProbing: (() => void) | undefined;
  #failures = 0;
  /** The number of consecutive attempts that timed out. */
  #timeouts = 0;
  #quietUntilMs = 0;

  constructor(endpoint: Endpoint, options: DialerOptions, hooks: DialerHooks) {
    this.#endpoint = endpoint;
    this.#options = options;
    this.#hooks = hooks;
  }

  get isDialing(): boolean {
    return this.#isDialing;
  }

  /**
   * Starts dialing, unless it is already under way. With `probeFirst`, the address is probed before a stream is opened.
   */
  startDialing(probeFirst: boolean = this.#failures > 0): void {
    if (this.#isRetryPending) return;
    this.#setDialing(true);
    const pauseMs = this.#quietUntilMs - this.#options.clock.now();
    if (pauseMs > 0) this.#scheduleRetry(pauseMs, () => this.#probe());
    else if (probeFirst || this.#attempts.length > 0) this.#probe();
    else this.#startAttempt();
  }

  /** Resets the backoff and retries now, because the peer is known to be up. */
  retryNow(): void {
    this.#failures = 0;
    this.#quietUntilMs = 0;
    if (this.#isRetryPending) this.#onProbeConnected(0);
  }

  /** Ends all attempts, and starts a new one at once if a stream is still needed. */
  restart(reason: string): void {
    if (!this.#hooks.isWanted()) return this.stop(reason);
    this.#failures = 0;
    this.#quietUntilMs = 0;
    this.#cancelRetry();
    this.#endAttempts(reason);
    this.startDialing();
  }

  /** Stops dialing, and ends all attempts. */
  stop(reason: string): void {
    this.#cancelRetry();
    this.#endAttempts(reason);
    this.#setDialing(false);
  }

  /** Whether a new connection attempt is scheduled, or waits for a probe to succeed. */
  get #isRetryPending(): boolean {
    return this.#cancelPause !== undefined || this.#stopProbing !== undefined;
  }

  #endAttempts(reason: string): void {
    const attempts = this.#attempts;
    this.#attempts = [];
    for (const attempt of attempts) attempt.end({ kind: "peer-down", reason });
  }

  #setDialing(isDialing: boolean): void {
    if (this.#isDialing === isDialing) return;
    this.#isDialing = isDialing;
    this.#hooks.onDialingChanged(isDialing);
  }

  #cancelRetry(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    this.#stopProbing?.();
    this.#stopProbing = undefined;
  }

  #scheduleRetry(delayMs: number, task: () => void): void {
    this.#cancelPause = this.#options.clock.after(delayMs, () => {
      this.#cancelPause = undefined;
      task();
    });
  }

  #probe(): void {
    if (this.#stopProbing !== undefined || !this.#isDialing) return;
    try {
      this.#stopProbing = this.#endpoint.probe({
        shouldContinue: () => this.#shouldContinue(),
        onConnected: (tookMs) => this.#onProbeConnected(tookMs),
      });
    } catch (error) {
      this.#failOnInvalidAddress(error);
    }
  }

  /** Returns whether a stream is still needed. If not, running attempts may finish, but no new one starts. */
  #shouldContinue(): boolean {
    if (this.#hooks.isWanted()) return true;
    this.#cancelRetry();
    if (this.#attempts.length === 0) this.#setDialing(false);
    return false;
  }

  /** Called when the address accepts connections. `tookMs` is the latest connect latency. */
  #onProbeConnected(tookMs: number): void {
    const nowMs = this.#options.clock.now();
    if (nowMs < this.#quietUntilMs || !this.#shouldContinue()) return;
    const [oldest, other] = this.#attempts;
    const last = other ?? oldest;
    if (last !== undefined) {
      const ageMs = nowMs - last.startedAtMs;
      const timeoutMs = Math.max(handshakeWaitMs, handshakeWaitFactor * tookMs);
      if (last.hasConnected && ageMs < timeoutMs) {
        // The network path works. Until the last attempt is overdue, more connections would only load the peer.
        this.#cancelRetry();
        return this.#scheduleRetry(timeoutMs - ageMs, () => this.#probe());
      }
      // An unconnected attempt is overdue once a probe that started after it has connected.
      if (!last.hasConnected && ageMs <= tookMs) return;
    }
    if (oldest !== undefined && other !== undefined) {
      this.#attempts = [oldest];
      other.end({ kind: "peer-down", reason: "the connection attempt was replaced by a new one" });
    }
    this.#startAttempt();
  }

  #startAttempt(): void {
    const hooks = this.#hooks;
    const timeoutMs = backoffMs(this.#options.limits.handshakeMs, Math.min(this.#timeouts, doublingsMax));
    try {
      const attempt = this.#endpoint.open(timeoutMs, {
        onHandshake: (stream, hello) => {
          this.#attempts = this.#attempts.filter((other) => other !== stream);
          this.#failures = 0;
          this.#timeouts = 0;
          this.#cancelRetry();
          hooks.onHandshake(stream, hello);
          this.#endAttempts("another connection attempt succeeded");
          this.#setDialing(false);
        },
        onReceived: (stream, bytes) => hooks.onReceived(stream, bytes),
        onEnded: (stream, end) => {
          if (!this.#attempts.includes(stream)) return hooks.onEnded(stream, end);
          if (2 * (this.#options.clock.now() - stream.startedAtMs) > timeoutMs) this.#timeouts++;
          this.#onAttemptFailed(stream, end);
        },
      });
      this.#attempts = [...this.#attempts, attempt];
      if (!this.#isRetryPending) this.#scheduleRetry(probeDelayMs, () => this.#probe());
    } catch (error) {
      this.#failOnInvalidAddress(error);
    }
  }

  #onAttemptFailed(stream: PeerStream, end: StreamEnd): void {
    const { clock, limits, random } = this.#options;
    this.#attempts = this.#attempts.filter((other) => other !== stream);
    const ceilingMs = backoffMs(limits.backoffMinMs, this.#failures, limits.backoffMaxMs);
    this.#failures++;
    // Jitter keeps peers that lost the same node from reconnecting simultaneously.
    const pauseMs = withJitter(ceilingMs, 0.5, random.uint32() / 2 ** 32);
    this.#quietUntilMs = clock.now() + (end.kind === "refused" ? pauseMs : Math.min(networkPauseMaxMs, pauseMs));
    this.#hooks.onAttemptFailed(end);
    if (!this.#shouldContinue() || this.#stopProbing !== undefined) return;
    this.#cancelPause?.();
    this.#scheduleRetry(this.#quietUntilMs - clock.now(), () => this.#probe());
  }

  /** Stops dialing because the address is invalid. */
  #failOnInvalidAddress(error: unknown): void {
    this.#hooks.onAttemptFailed({ kind: "peer-down", reason: messageOf(error) });
    this.stop("the peer address is invalid");
  }
}

/** The interval between probes. */
const everyMs = 200;

/**
 * The timeout of one probe, long enough for a slow link. Probes overlap, because TCP retransmits a lost SYN with
 * exponential backoff.
 */
const timeoutMs = 3_000;

/**
 * After a DNS lookup, wait this many times its duration: a slow resolver occupies a pool thread that the store also
 * needs.
 */
const lookupPauseFactor = 4;

/** The callbacks of a connection probe. */
interface ProbeListener {
  /** Called before each probe. Returning false stops probing. */
  readonly shouldContinue: () => boolean;
  /** Called when a probe connects, with its latency. */
  readonly onConnected: (tookMs: number) => void;
}

/**
 * Repeatedly tests whether an address accepts TCP connections, without sending data. Returns a function that stops
 * probing.
 */
function startProbing(
  { host, port }: Pick<Place, "host" | "port">,
  clock: Clock,
  { shouldContinue, onConnected }: ProbeListener,
): () => void {
  const sockets = new Set<Socket>();
  let cancel = (): void => undefined;
  let lookingUp: Socket | undefined;
  let quietUntilMs = 0;
  const probeOnce = (): void => {
    if (!shouldContinue()) return;
    cancel = clock.after(everyMs, probeOnce);
    const startedAtMs = clock.now();
    if (lookingUp !== undefined || startedAtMs < quietUntilMs) return;
    const socket = connect({ host, port });
    if (isIP(host) === 0) lookingUp = socket;
    sockets.add(socket);
    const onLookupDone = (): void => {
      if (lookingUp !== socket) return;
      lookingUp = undefined;
      quietUntilMs = clock.now() + lookupPauseFactor * (clock.now() - startedAtMs);
    };
    const cancelTimeout = clock.after(timeoutMs, () => socket.destroy());
    socket.once("lookup", onLookupDone);
    socket.on("error", () => undefined);
    socket.once("close", () => {
      sockets.delete(socket);
      onLookupDone();
      cancelTimeout();
    });
    socket.once("connect", () => {
      socket.destroy();
      onConnected(clock.now() - startedAtMs);
    });
  };
  cancel = clock.after(0, probeOnce);
  return () => {
    cancel();
    for (const socket of sockets) socket.destroy();
  };
}
