import type { PeerConnection, Transport } from "../api/ports.ts";

/** Wraps a transport so that it has no `localProtocol`, and reports that every peer announced `protocol`. */
export function announcing(transport: Transport, protocol: number): Transport {
  const wrappers = new WeakMap<PeerConnection, PeerConnection>();
  const wrap = (connection: PeerConnection): PeerConnection => {
    const wrapper = wrappers.get(connection) ?? { send: (frame) => connection.send(frame), protocol };
    wrappers.set(connection, wrapper);
    return wrapper;
  };
  return {
    connect: (address) => wrap(transport.connect(address)),
    listen: (receive) => transport.listen((frame, from) => receive(frame, wrap(from))),
    close: () => transport.close(),
  };
}
