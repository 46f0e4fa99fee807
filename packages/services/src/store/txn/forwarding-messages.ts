import {
  type SessionResult,
  type Txn,
  type TxnStep,
  WireWriter,
  readRequests,
  readResponses,
  writeRequest,
  writeResponse,
} from "@quorate/protos/codecs";
import type { KeySharing } from "@quorate/replica";
import { decodeJson, encodeJson, peerProtocol } from "../base/commands.ts";
import type { Slot } from "./forwarding-session.ts";
import { keysKeepingExpiry } from "./plan.ts";

// The messages between a node and the coordinator of its transactions. They reuse the client session's encoding. Pure.

/** Names the idempotency record of a request. */
export interface RecordName {
  /** The digests of the idempotency key and of the request. */
  readonly key: string;
  readonly request: string;
  /** The digest of the request with sorted keys in its JSON inputs. Absent if they are sorted already. */
  readonly canonical?: string | undefined;
  /** Undefined while authentication is disabled. */
  readonly user?: string | undefined;
}

/** Everything besides the transaction that the coordinator needs. The sender has already authorized the caller (R27). */
export interface ForwardingHeader {
  /** Absent for a transaction that cannot write. */
  readonly slot?: Slot | undefined;
  /** The id of the user, which scheduled transitions record. */
  readonly actor?: string | undefined;
  /** The `traceparent` of the request, which the messages and effects of its transitions store. */
  readonly trace?: string | undefined;
  readonly record?: RecordName | undefined;
  /** The code fingerprint of each machine in the transaction, by name (R30). */
  readonly machines: readonly (readonly [name: string, fingerprint: string])[];
  /** How long ago the sender received the request. */
  readonly ageMs?: number | undefined;
  /** See `Plan.mayReserveReads`. */
  readonly mayReserveReads?: boolean | undefined;
  /** Present if the transaction attaches keys to leases, whose owners the coordinator must check. */
  readonly leases?:
    | {
        /** Whether the caller may use the leases of users other than `actor`. */
        readonly isAdministrator: boolean;
        /** Set for a batch of puts, whose results must include their revisions. */
        readonly needsRevisions?: boolean;
      }
    | undefined;
}

/**
 * A marker names a feature that a request needs. It is sent as a machine with an empty name, so that a coordinator that
 * lacks the feature declines the request. An unknown format would get no definite response.
 */
const leasesMarker = ["", "leases"] as const;

/** Marks a transaction whose puts keep the TTL or lease of a key that it reads, which the previous release would remove. */
const readExpiryMarker = ["", "read expiry"] as const;

/** The previous release sends `expiry` if a put keeps the TTL or lease of a compared key. */
const expiryMarkers: ReadonlySet<string> = new Set([",expiry", readExpiryMarker.join()]);

const format = peerProtocol.transaction;

/** The first byte of a response. `declined` and `unavailable` guarantee that the transaction had no effect, and never will. */
export const forwardingStatus = {
  /** A result follows, and another node has recently used one of the registers. */
  shared: 1,
  /** A result follows, and another node is using one of the registers. */
  contended: 2,
  /** The sender must run this transaction itself. */
  declined: 3,
  /** The sender must run this transaction itself, and choose another coordinator for later ones. */
  unavailable: 4,
  /** A result follows, and no other node has recently used the registers. */
  alone: 5,
} as const;

const sharings: readonly KeySharing[] = ["alone", "shared", "contended"];

/** Returns what a status reports about the registers, or undefined if no result follows it. */
export function sharingOf(status: number | undefined): KeySharing | undefined {
  return sharings.find((sharing) => forwardingStatus[sharing] === status);
}

/** The writer is shared, because each one allocates a large buffer. */
const writer = new WireWriter();

export function encodeRequest(header: ForwardingHeader, txn: Txn<TxnStep>): Buffer {
  const machines = header.leases === undefined ? [...header.machines] : [leasesMarker, ...header.machines];
  if (readsAndPuts(txn.success) || readsAndPuts(txn.failure)) machines.push(readExpiryMarker);
  const json = encodeJson({ ...header, machines });
  const prefix = Buffer.of(format, 0, 0, 0, 0);
  prefix.writeUInt32BE(json.length, 1);
  writer.reset();
  writeRequest(writer, 0, 0, txn);
  return Buffer.concat([prefix, json, writer.finish()]);
}

function readsAndPuts(branch: Txn<TxnStep>["success"]): boolean {
  const read = keysKeepingExpiry([], branch);
  return branch.some((step) => step?.kind === "put" && read.has(step.key));
}

/** Throws if the request is malformed or has an unknown format. */
export function decodeRequest(request: Uint8Array): ForwardingHeader & { readonly txn: Txn<TxnStep> } {
  const bytes = bufferOf(request);
  if (bytes[0] !== format) throw new TypeError(`a relayed request must have format ${format}, got ${bytes[0]}`);
  const end = 5 + bytes.readUInt32BE(1);
  const txn = readRequests(bytes.subarray(end))[0]?.operation;
  if (txn?.kind !== "txn") throw new TypeError(`a relayed request must be a transaction, got ${txn?.kind}`);
  const header = decodeJson<ForwardingHeader>(bytes.subarray(5, end));
  const machines = header.leases === undefined ? header.machines : header.machines.slice(1);
  // An unknown marker stays, so that this node declines the request.
  return { ...header, machines: machines.filter((machine) => !expiryMarkers.has(machine.join())), txn };
}

export function encodeResult(result: SessionResult): Buffer {
  writer.reset();
  writeResponse(writer, 0, result);
  return writer.finish();
}

export function decodeResult(bytes: Uint8Array): SessionResult | undefined {
  return readResponses(bufferOf(bytes)).responses[0]?.result;
}

function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}
