import { type Socket, connect, isIP } from "node:net";
import type { Clock } from "@quorate/replica";
import type { Place } from "./target.ts";

/** How soon it is noticed that an address takes connections again. */
const everyMs = 200;

/** Each gets the time of a long way; more of them than one, as the network waits ever longer to repeat a lost first word. */
const timeoutMs = 3_000;

/** A resolver that is slow keeps a thread busy, which the store needs too: it gets no more than this share of time. */
const lookupShare = 4;

/** Whoever knocks. */
export interface ProbeListener {
  /** Asked before each attempt; false ends it. */
  readonly goesOn: () => boolean;
  /** A connection came about, after so long. */
  readonly opened: (tookMs: number) => void;
}

/** Tries again and again whether an address takes connections, without a word. The returned function ends it. */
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
