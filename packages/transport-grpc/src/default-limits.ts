import { defaultReplicaLimits } from "@quorate/replica";
import type { TransportLimits } from "./options.ts";

const { frameBytesMax } = defaultReplicaLimits;

/** Transport limits and timeouts that match `defaultReplicaLimits` of `@quorate/replica`. */
export const defaultTransportLimits: TransportLimits = Object.freeze({
  frameBytesMax,
  queueBytesMax: 8 * frameBytesMax,
  handshakeMs: 3_000,
  backoffMinMs: 50,
  backoffMaxMs: 3_000,
  keepaliveMs: 10_000,
  keepaliveTimeoutMs: 3_000,
  closeMs: 1_000,
});
