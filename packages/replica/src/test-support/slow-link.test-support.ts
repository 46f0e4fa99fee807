import type { Frame, Message } from "../api/frame.ts";
import type { Clock, PeerConnection, Transport } from "../api/ports.ts";

/** The maximum number of queued bytes. Further frames are dropped, as in the real transport. */
const queueBytesMax = 32 * 1024 * 1024;

/** A bandwidth-limited link to one address, which delivers frames in order. */
export interface SlowLink {
  readonly transport: (transport: Transport, clock: Clock) => Transport;
  /** Returns the total size of the values that were sent over the link. */
  readonly sentBytes: () => number;
}

export function createSlowLink(address: string, bytesPerSecond: number): SlowLink {
  let sentBytes = 0;
  let freeAtMs = 0;
  const throttle = (link: PeerConnection, clock: Clock): PeerConnection => ({
    send: (frame) => {
      const bytes = frameValueBytes(frame);
      const beginMs = Math.max(freeAtMs, clock.now());
      if (((beginMs - clock.now()) / 1_000) * bytesPerSecond + bytes > queueBytesMax) return;
      sentBytes += bytes;
      freeAtMs = beginMs + (1_000 * bytes) / bytesPerSecond;
      clock.after(freeAtMs - clock.now(), () => link.send(frame));
    },
  });
  return {
    sentBytes: () => sentBytes,
    transport: (transport, clock) => {
      const links = new Map<string, PeerConnection>();
      return {
        connect: (to) => {
          const link =
            links.get(to) ?? (to === address ? throttle(transport.connect(to), clock) : transport.connect(to));
          links.set(to, link);
          return link;
        },
        listen: (receive) => transport.listen(receive),
        close: () => transport.close(),
      };
    },
  };
}

/** Returns the size of a frame's values. The rest of the frame is negligible. */
function frameValueBytes({ messages }: Frame): number {
  return messages.flatMap(({ body }) => valuesOf(body)).reduce((sum, { length }) => sum + length, 0);
}

function valuesOf(body: Message["body"]): readonly Uint8Array[] {
  switch (body.kind) {
    case "fill":
      return body.copies.values;
    case "scanned":
      return body.page.values ?? [];
    case "accept":
      return [body.value];
    default:
      return [];
  }
}
