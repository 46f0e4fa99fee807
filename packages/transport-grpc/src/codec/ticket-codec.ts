import { DecodeError } from "@quorate/protos/contract";
import * as wire from "../gen/peer-codec.ts";
import { type BodyCodecs, processAt } from "./body-codec.ts";
import { checkBallot, checkDrawnBallot, checkEncodable } from "./ballot-codec.ts";

const hashBytes = 4;

/** The codec for the notice with which a ticket reserves keys (R39). */
export const ticketCodecs: BodyCodecs<"ticket"> = {
  ticket: {
    bytes: ({ keyHashes }) => 24 + hashBytes * keyHashes.length,
    write: (writer, { ticket, keyHashes, ttlMs }, processes) => {
      const hashes = Buffer.alloc(hashBytes * keyHashes.length);
      keyHashes.forEach((hash, at) => hashes.writeUInt32LE(hash, hashBytes * at));
      const { epoch, counter, proposer } = checkEncodable(ticket);
      wire.writeTicket(writer, { epoch, counter, proposer: processes.position(proposer), keyHashes: hashes, ttlMs });
    },
    read: (reader, processes) => {
      const { epoch, counter, proposer, keyHashes, ttlMs } = wire.readTicket(reader);
      const ticket = checkDrawnBallot(checkBallot({ epoch, counter, proposer: processAt(proposer, processes) }));
      return { kind: "ticket", ticket, keyHashes: readHashes(keyHashes), ttlMs };
    },
  },
};

function readHashes({ buffer, byteOffset, length }: Uint8Array): number[] {
  if (length % hashBytes !== 0)
    throw new DecodeError(
      `malformed peer message: key hashes must have ${hashBytes} bytes each, got ${length} in total`,
    );
  const view = new DataView(buffer, byteOffset, length);
  return Array.from({ length: length / hashBytes }, (_, at) => view.getUint32(hashBytes * at, true));
}
