import type { Message } from "../api/frame.ts";
import type { Clock, Transport } from "../api/ports.ts";
import { wrapConnections } from "./latency.test-support.ts";

/** Links that have the same rate and delay between all nodes, in each direction, and deliver frames in order. */
export class Links {
  bytesPerMs: number = Number.POSITIVE_INFINITY;
  roundTripMs = 0;
  /** Whether all frames that a node sends share one link, whatever their recipient. */
  isUplinkShared = false;
  /** The size of the values that were sent. The rest of a frame is negligible. */
  sentBytes = 0;
  /** The same for each direction of each link, such as "a c", without the values below 1 kB. */
  readonly largeBytesByLink: Map<string, number> = new Map();
  /** A node that is down. Nothing is sent to it. */
  down: string | undefined;
  readonly #freeAtMs = new Map<string, number>();

  readonly transport = (transport: Transport, clock: Clock): Transport =>
    wrapConnections(transport, (connection, peer) => (frame) => {
      if (peer === this.down) return;
      const link = this.isUplinkShared ? frame.from.node : `${frame.from.node} ${peer}`;
      const sizes = frame.messages.flatMap(({ body }) => valuesOf(body)).map(({ length }) => length);
      const bytes = sizes.reduce((sum, size) => sum + size, 0);
      const sentAtMs = Math.max(clock.now(), this.#freeAtMs.get(link) ?? 0) + bytes / this.bytesPerMs;
      this.#freeAtMs.set(link, sentAtMs);
      this.sentBytes += bytes;
      for (const size of sizes)
        if (size >= 1_000) this.largeBytesByLink.set(link, (this.largeBytesByLink.get(link) ?? 0) + size);
      clock.after(Math.ceil(sentAtMs + this.roundTripMs / 2 - clock.now()), () => connection.send(frame));
    });
}

function valuesOf(body: Message["body"]): readonly Uint8Array[] {
  if ("copies" in body) return body.copies.values;
  if (body.kind === "scanned") return body.page.values ?? [];
  if (body.kind === "acceptIf") return valuesOf(body.accept);
  return "value" in body && body.value !== undefined ? [body.value] : [];
}
