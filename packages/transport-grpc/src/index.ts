export type { PeerAuthentication, PeerCaller } from "./authentication.ts";
export { decodeFrame } from "./codec/decode.ts";
export { encodeFrame } from "./codec/encode.ts";
export type { Hello, PeerIdentity } from "./hello.ts";
export {
  type Direction,
  type GrpcTransportOptions,
  type TransportEvent,
  type TransportLimits,
  defaultTransportLimits,
  peerServerOptions,
} from "./options.ts";
export type { Encrypt } from "./peer-credentials.ts";
export type { Place } from "./target.ts";
export { type GrpcTransport, type PeerService, createGrpcTransport } from "./transport.ts";
export { type PeerTls, type ServeReplicaOptions, type ServedReplica, serveReplica } from "./serve-replica.ts";
export { deadlineIn, systemClock, systemRandom } from "./system.ts";
