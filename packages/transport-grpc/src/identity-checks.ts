import { type Member, OperationError } from "@quorate/replica";
import type { Hello } from "./hello.ts";
import type { GrpcTransportOptions } from "./options.ts";
import { PeerStream } from "./peer-stream.ts";

// Compares the name and the address with which a replica starts with those that its cluster has recorded (R12, R44).

/** A start waits this long for an address that drops packets. */
const identifyMs = 3_000;

/**
 * Rejects with STORE_MISMATCH if the store belongs to another member, or is a copy of one that is running. It must
 * precede the first vote: two processes with one store would each appear to have lost the other's writes (R19).
 */
export async function rejectForeignStore(
  member: Member,
  address: string,
  options: GrpcTransportOptions,
): Promise<void> {
  const { node } = options.identity();
  if (member.node !== node) {
    const advice = `serve it as ${member.node}, or give ${node} a store of its own`;
    throw mismatchError(`store ${member.store} belongs to member ${member.node}, not ${node}; ${advice}`);
  }
  // This process has bound its address, and accepts no peer through an alias of it yet.
  if (member.address === address || (await identify(member.address, options))?.store !== member.store) return;
  const advice = "to move the member, stop it there first";
  throw mismatchError(`${node} is already running at ${member.address}, so store ${member.store} is a copy; ${advice}`);
}

/** Returns a warning if the recorded address of a running member does not lead to it, not even through a proxy. */
export async function describeOutdatedAddress(
  member: Member,
  address: string,
  options: GrpcTransportOptions,
): Promise<string | undefined> {
  if (member.address === address || (await identify(member.address, options))?.store === member.store) return undefined;
  return (
    `${member.node} listens on ${address}, but its cluster has recorded ${member.address}. Members that have both moved ` +
    "cannot reach each other, which can cost the quorum. Restart it at the recorded address, or pass the new " +
    "addresses of all members to `replica.reconfigure`"
  );
}

/** Resolves with the handshake of the replica at an address, or with undefined if none responds. It sends no frame. */
async function identify(address: string, options: GrpcTransportOptions): Promise<Hello | undefined> {
  const handshake = new Promise<Hello | undefined>((resolve) => {
    const stream: PeerStream = new PeerStream(address, options, identifyMs, {
      onHandshake(_, hello) {
        resolve(hello);
        stream.end({ kind: "peer-down", reason: "the stream is no longer needed" });
      },
      onReceived: () => undefined,
      onEnded: () => resolve(undefined),
    });
  });
  // Another transport may have recorded an address that is not a URL.
  return await handshake.catch(() => undefined);
}

function mismatchError(message: string): OperationError {
  return new OperationError("STORE_MISMATCH", "not-applied", message);
}
