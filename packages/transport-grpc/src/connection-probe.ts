import { type Socket, connect, isIP } from "node:net";
import type { Clock } from "@quorate/replica";
import type { Place } from "./target.ts";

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
export interface ProbeListener {
  /** Called before each probe. Returning false stops probing. */
  readonly shouldContinue: () => boolean;
  /** Called when a probe connects, with its latency. */
  readonly onConnected: (tookMs: number) => void;
}

/**
 * Repeatedly tests whether an address accepts TCP connections, without sending data. Returns a function that stops
 * probing.
 */
export function startProbing(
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
