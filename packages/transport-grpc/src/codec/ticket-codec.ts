import { DecodeError } from "@quorate/protos/contract";
import { type BodyCodecs, processAt } from "./body-codec.ts";
import { checkBallot, checkDrawnBallot, checkEncodable } from "./round-codec.ts";

const hashBytes = 4;

/** The codec for the notice with which a ticket reserves keys (R39). */
export const ticketCodecs: BodyCodecs<"ticket"> = {
  ticket: {
    bytes: ({ keyHashes }) => 24 + hashBytes * keyHashes.length,
    write: (writer, { ticket, keyHashes, ttlMs }, processes) => {
      const hashes = Buffer.alloc(hashBytes * keyHashes.length);
      keyHashes.forEach((hash, at) => hashes.writeUInt32LE(hash, hashBytes * at));
      writer.varint(1, checkEncodable(ticket).epoch);
      writer.varint(2, ticket.counter);
      writer.varint(3, processes.position(ticket.proposer));
      writer.bytes(4, hashes);
      writer.varint(5, ttlMs);
    },
    read: (reader, processes) => {
      let [epoch, counter, position, ttlMs] = [0, 0, 0, 0];
      let keyHashes: readonly number[] = [];
      const outer = reader.enter();
      for (let field = reader.next(); field !== 0; field = reader.next()) {
        if (field === 1) epoch = reader.varint();
        else if (field === 2) counter = reader.varint();
        else if (field === 3) position = reader.varint();
        else if (field === 4) keyHashes = readHashes(reader.bytes());
        else if (field === 5) ttlMs = reader.varint();
        else reader.skip();
      }
      reader.leave(outer);
      const ticket = checkDrawnBallot(checkBallot({ epoch, counter, proposer: processAt(position, processes) }));
      return { kind: "ticket", ticket, keyHashes, ttlMs };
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
