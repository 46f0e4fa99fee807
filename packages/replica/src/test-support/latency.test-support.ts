import type { Clock, PeerConnection, Transport } from "../api/ports.ts";

/**
 * Wraps a transport with a one-way latency for each pair of nodes. Frames stay in order, and an infinite latency drops
 * them. A node is identified by its address, `memory://NAME`.
 */
export function withOneWayLatency(
  transport: Transport,
  clock: Clock,
  self: string,
  oneWayMs: (from: string, to: string) => number,
): Transport {
  const links = new WeakMap<PeerConnection, PeerConnection>();
  const withDelay = (link: PeerConnection, other: string): PeerConnection => {
    const known = links.get(link);
    if (known !== undefined) return known;
    let lastAtMs = 0;
    const connection: PeerConnection = {
      send: (frame) => {
        const tookMs = oneWayMs(self, other);
        if (tookMs === Number.POSITIVE_INFINITY) return;
        lastAtMs = Math.max(lastAtMs, clock.now() + tookMs);
        clock.after(lastAtMs - clock.now(), () => link.send(frame));
      },
    };
    links.set(link, connection);
    return connection;
  };
  return {
    connect: (address) => withDelay(transport.connect(address), address.replace("memory://", "")),
    listen: (receive) => transport.listen((frame, from) => receive(frame, withDelay(from, frame.from.node))),
    close: () => transport.close(),
  };
}
