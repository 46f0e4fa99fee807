import { DecodeError } from "@quorate/protos/contract";
import type { ProposerId } from "@quorate/replica";
import { readRelay, readRelayed, writeRelay, writeRelayed } from "../gen/peer-codec.ts";
import type { BodyCodecs } from "./body-codec.ts";

/** Maps the requests of the peer channel and their responses to the generated codec, and validates them. */
export const relayCodecs: BodyCodecs<"relay" | "relayed"> = {
  relay: {
    bytes: ({ request }) => request.length + 64,
    write: writeRelay,
    read: (reader) => {
      const { process, sequence, timeoutMs, request } = readRelay(reader);
      if (!Number.isSafeInteger(sequence) || !(timeoutMs >= 0)) {
        const requirement = "a relayed request must have an integer sequence number and a timeout of at least 0";
        throw new DecodeError(`${requirement}, got ${sequence} and ${timeoutMs}`);
      }
      return { kind: "relay", process: process as ProposerId, sequence, timeoutMs, request: new Uint8Array(request) };
    },
  },
  relayed: {
    bytes: ({ response }) => (response?.length ?? 0) + 8,
    write: writeRelayed,
    read: (reader) => {
      const { response } = readRelayed(reader);
      return { kind: "relayed", response: response && new Uint8Array(response) };
    },
  },
};
