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
const lookupShare = 4;

/** The callbacks of a connection probe. */
export interface ProbeListener {
  /** Called before each probe. Returning false stops probing. */
  readonly goesOn: () => boolean;
  /** Called when a probe connects, with its latency. */
  readonly opened: (tookMs: number) => void;
}

/**
 * Repeatedly tests whether an address accepts TCP connections, without sending data. Returns a function that stops
 * probing.
 */
export function probe(
  { host, port }: Pick<Place, "host" | "port">,
  clock: Clock,
  { goesOn, opened }: ProbeListener,
): () => void {
  const sockets = new Set<Socket>();
  let cancel = (): void => undefined;
  let lookingUp: Socket | undefined;
  let quietUntilMs = 0;
  const once = (): void => {
    if (!goesOn()) return;
    cancel = clock.after(everyMs, once);
    const startedAtMs = clock.now();
    if (lookingUp !== undefined || startedAtMs < quietUntilMs) return;
    const socket = connect({ host, port });
    if (isIP(host) === 0) lookingUp = socket;
    sockets.add(socket);
    const lookedUp = (): void => {
      if (lookingUp !== socket) return;
      lookingUp = undefined;
      quietUntilMs = clock.now() + lookupShare * (clock.now() - startedAtMs);
    };
    const forget = clock.after(timeoutMs, () => socket.destroy());
    socket.once("lookup", lookedUp);
    socket.on("error", () => undefined);
    socket.once("close", () => {
      sockets.delete(socket);
      lookedUp();
      forget();
    });
    socket.once("connect", () => {
      socket.destroy();
      opened(clock.now() - startedAtMs);
    });
  };
  cancel = clock.after(0, once);
  return () => {
    cancel();
    for (const socket of sockets) socket.destroy();
  };
}
