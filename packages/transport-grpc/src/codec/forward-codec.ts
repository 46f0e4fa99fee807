import { DecodeError, type WireWriter } from "@quorate/protos/contract";
import type { ForwardedOperation, ForwardedOutput, ForwardedResult, ProposerId } from "@quorate/replica";
import * as wire from "../gen/peer-codec.ts";
import { writeNestedBallot } from "./ballot-codec.ts";
import { type BodyCodecs, checkUint, emptyCodec, requireField, retainValue } from "./body-codec.ts";

/** Codecs for forwarded operations and their outcomes. */
export const forwardingCodecs: BodyCodecs<"forward" | "attempted" | "chosen" | "declined"> = {
  forward: {
    bytes: ({ key, operations }) =>
      operations.reduce((sum, { command }) => sum + 13 + (command?.length ?? 0), 25 + key.length),
    write: wire.writeForward,
    read: (reader, processes) => {
      const { key, birth, operations } = wire.readForward(reader, processes);
      return { kind: "forward", key, birth: requireField(birth, "birth"), operations: operations.map(decodeOperation) };
    },
  },
  attempted: {
    write: (writer, { ballot, answers }, processes) => {
      writeNestedBallot(writer, 1, ballot, processes);
      for (const answer of answers) writeResult(writer, answer);
    },
    read: (reader, processes) => {
      const { ballot, answers } = wire.readAttempted(reader, processes);
      return { kind: "attempted", ballot: requireField(ballot, "ballot"), answers: answers.map(decodeResult) };
    },
  },
  chosen: {
    write: wire.writeChosen,
    read: (reader, processes) => {
      const { ballot, alone } = wire.readChosen(reader, processes);
      return { kind: "chosen", ballot: requireField(ballot, "ballot"), alone };
    },
  },
  declined: emptyCodec({ kind: "declined" }),
};

function decodeOperation({ number, command }: wire.ForwardedOperationReceived): ForwardedOperation {
  return { number, command: command && retainValue(command, (bytes) => new Uint8Array(bytes)) };
}

function writeResult(writer: WireWriter, { output, revision, version, tag }: ForwardedResult): void {
  const size = (output.kind === "output" ? (output.output?.length ?? 0) : 16) + 3 * (tag?.length ?? 0);
  writer.begin(2, 24 + size + (revision?.length ?? 0));
  if (output.kind === "too-large") writer.double(2, checkUint(output.bytes, "tooLarge"));
  else if (output.kind === "threw") writer.text(3, output.error);
  else if (output.output !== undefined) writer.bytes(1, output.output);
  if (revision !== undefined) writer.text(4, revision);
  writer.double(5, checkUint(version, "version"));
  if (tag !== undefined) writer.text(6, tag);
  writer.end();
}

function decodeResult(received: wire.ForwardedAnswerReceived): ForwardedResult {
  const { output, tooLarge, threw, revision, version, tag } = received;
  const outputs: ForwardedOutput[] = [];
  if (output !== undefined) outputs.push({ kind: "output", output: new Uint8Array(output) });
  if (tooLarge !== undefined) outputs.push({ kind: "too-large", bytes: tooLarge });
  if (threw !== undefined) outputs.push({ kind: "threw", error: threw });
  if (outputs.length > 1)
    throw new DecodeError("a peer's response to a forwarded request has more than one result field");
  const answer = { output: outputs[0] ?? { kind: "output", output: undefined }, revision, version } as const;
  return tag === undefined ? answer : { ...answer, tag };
}

/** Maps the requests of the peer channel and their responses to the generated codec, and validates them. */
export const relayCodecs: BodyCodecs<"relay" | "relayed"> = {
  relay: {
    bytes: ({ request }) => request.length + 64,
    write: wire.writeRelay,
    read: (reader) => {
      const { process, sequence, timeoutMs, request } = wire.readRelay(reader);
      if (!Number.isSafeInteger(sequence) || !(timeoutMs >= 0)) {
        const requirement = "a relayed request must have an integer sequence number and a timeout of at least 0";
        throw new DecodeError(`${requirement}, got ${sequence} and ${timeoutMs}`);
      }
      return { kind: "relay", process: process as ProposerId, sequence, timeoutMs, request: new Uint8Array(request) };
    },
  },
  relayed: {
    bytes: ({ response }) => (response?.length ?? 0) + 8,
    write: wire.writeRelayed,
    read: (reader) => {
      const { response } = wire.readRelayed(reader);
      return { kind: "relayed", response: response && new Uint8Array(response) };
    },
  },
};
