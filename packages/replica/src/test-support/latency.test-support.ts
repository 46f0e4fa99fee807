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
  return wrapConnections(transport, (connection, other) => {
    let lastAtMs = 0;
    return (frame) => {
      const tookMs = oneWayMs(self, other);
      if (tookMs === Number.POSITIVE_INFINITY) return;
      lastAtMs = Math.max(lastAtMs, clock.now() + tookMs);
      clock.after(lastAtMs - clock.now(), () => connection.send(frame));
    };
  });
}

/** Replaces `send` on each connection of a transport, incoming or outgoing. `peer` is the name of the other node. */
export function wrapConnections(
  transport: Transport,
  createSend: (connection: PeerConnection, peer: string) => PeerConnection["send"],
): Transport {
  const wrappers = new WeakMap<PeerConnection, PeerConnection>();
  const wrap = (connection: PeerConnection, peer: string): PeerConnection => {
    const wrapper = wrappers.get(connection) ?? {
      send: createSend(connection, peer),
      localProtocol: connection.localProtocol,
      get protocol() {
        return connection.protocol;
      },
    };
    wrappers.set(connection, wrapper);
    return wrapper;
  };
  return {
    connect: (address) => wrap(transport.connect(address), address.replace("memory://", "")),
    listen: (receive) => transport.listen((frame, from) => receive(frame, wrap(from, frame.from.node))),
    close: () => transport.close(),
  };
}
