// The codecs for both ends of every method. This entry point loads neither grpc-js nor proto-loader.

import { type Codec, codecOf } from "./codec.ts";
import { definitionOf } from "./definitions.ts";
import type { Hello, Hello__Output as HelloReceived } from "./gen/quorate/v1/Hello.ts";
import { services } from "./services.ts";

export * from "./calls.ts";
export { exchangeMethod, operateMethod, overBytes } from "./byte-streams.ts";
export { type ErrorDetails, encodeErrorDetails, errorDomain } from "./error-details.ts";
export { type Malformed, isMalformed, lenient } from "./lenient.ts";
export { type ReceivedRequest, readRequests, splitRequests } from "./session/request.ts";
export { type SessionResult, writeDraining, writeHeader, writeOwnerUrl, writeResponse } from "./session/response.ts";
export { type ErrorReason, type WireStatus, statusOfReason } from "./error-status.ts";
export { statusText } from "./status-text.ts";
export { txnOf, txnResponseOf } from "./txn/txn.ts";
export { DecodeError, WireReader } from "./wire/wire-reader.ts";
// Replaces the client-side definitions of calls.ts with the complete ones.
export { services };

/** The codec of the `Hello` message that peers exchange when they connect. */
export const helloType: Codec<Hello, HelloReceived> = codecOf("quorate.v1.Hello");

/** The field numbers of `PeerMessage`, by field name. */
export const peerFields: ReadonlyMap<string, number> = new Map(
  Object.entries(definitionOf("quorate.v1.PeerMessage")?.fields ?? {}).map(([name, { id }]) => [name, id]),
);
