import { DecodeError } from "@quorate/protos/contract";
import type { ProposerId } from "@quorate/replica";
import type { BodyCodecs } from "./body-codec.ts";

/** Codecs for requests to the transaction coordinator and their responses. */
export const relayCodecs: BodyCodecs<"relay" | "relayed"> = {
  relay: {
    bytes: ({ request }) => request.length + 64,
    write: (writer, { process, sequence, timeoutMs, request }) => {
      writer.text(1, process);
      writer.double(2, sequence);
      writer.double(3, timeoutMs);
      writer.bytes(4, request);
    },
    read: (reader) => {
      let [process, sequence, timeoutMs, request] = ["", 0, 0, new Uint8Array()];
      const outer = reader.enter();
      for (let field = reader.next(); field !== 0; field = reader.next()) {
        if (field === 1) process = reader.text();
        else if (field === 2) sequence = reader.double();
        else if (field === 3) timeoutMs = reader.double();
        else if (field === 4) request = new Uint8Array(reader.bytes());
        else reader.skip();
      }
      reader.leave(outer);
      if (!Number.isSafeInteger(sequence) || !(timeoutMs >= 0)) {
        const requirement = "a relayed request must have an integer sequence number and a timeout of at least 0";
        throw new DecodeError(`${requirement}, got ${sequence} and ${timeoutMs}`);
      }
      return { kind: "relay", process: process as ProposerId, sequence, timeoutMs, request };
    },
  },
  relayed: {
    bytes: ({ response }) => (response?.length ?? 0) + 8,
    write: (writer, { response }) => {
      if (response !== undefined) writer.bytes(1, response);
    },
    read: (reader) => {
      let response: Uint8Array | undefined;
      const outer = reader.enter();
      for (let field = reader.next(); field !== 0; field = reader.next()) {
        if (field === 1) response = new Uint8Array(reader.bytes());
        else reader.skip();
      }
      reader.leave(outer);
      return { kind: "relayed", response };
    },
  },
};
