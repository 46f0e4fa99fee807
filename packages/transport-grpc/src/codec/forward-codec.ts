import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type {
  ForwardBody,
  ForwardedOperation,
  ForwardedOutput,
  ForwardedResult,
  ForwardReply,
  ProposerId,
} from "@quorate/replica";
import { readRelay, readRelayed, writeRelay, writeRelayed } from "../gen/peer-codec.ts";
import { type BodyCodecs, type Processes, emptyCodec, retainValue } from "./body-codec.ts";
import { readBallot, requireField, writeBallot } from "./round-codec.ts";

type Reply<Kind> = Extract<ForwardReply, { readonly kind: Kind }>;

/** Codecs for forwarded operations and their outcomes. */
export const forwardingCodecs: BodyCodecs<"forward" | "attempted" | "chosen" | "declined"> = {
  forward: {
    bytes: ({ key, operations }) =>
      operations.reduce((sum, { command }) => sum + 13 + (command?.length ?? 0), 25 + key.length),
    write: (writer, { key, birth, operations }, processes) => {
      writer.text(1, key);
      writeBallot(writer, 2, birth, processes);
      for (const { number, command } of operations) {
        writer.begin(3, (command?.length ?? 0) + 13);
        if (command !== undefined) writer.bytes(1, command);
        writer.double(2, checkUint(number));
        writer.end();
      }
    },
    read: readForward,
  },
  attempted: {
    write: (writer, { ballot, answers }, processes) => {
      writeBallot(writer, 1, ballot, processes);
      for (const answer of answers) writeResult(writer, answer);
    },
    read: readAttemptedReply,
  },
  chosen: {
    write: (writer, { ballot, alone }, processes) => {
      writeBallot(writer, 1, ballot, processes);
      writer.bool(2, alone);
    },
    read: readChosenReply,
  },
  declined: emptyCodec({ kind: "declined" }),
};

function readForward(reader: WireReader, processes: Processes): ForwardBody {
  let key = "";
  let birth: ForwardBody["birth"] | undefined;
  const operations: ForwardedOperation[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) key = reader.text();
    else if (field === 2) birth = readBallot(reader, processes);
    else if (field === 3) operations.push(readOperation(reader));
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "forward", key, birth: requireField(birth, "birth"), operations };
}

function readOperation(reader: WireReader): ForwardedOperation {
  let command: Uint8Array | undefined;
  let number = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) command = retainValue(reader.bytes(), (bytes) => new Uint8Array(bytes));
    else if (field === 2) number = checkUint(reader.double());
    else reader.skip();
  }
  reader.leave(outer);
  return { number, command };
}

function readAttemptedReply(reader: WireReader, processes: Processes): Reply<"attempted"> {
  let ballot: ForwardBody["birth"] | undefined;
  const answers: ForwardedResult[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) ballot = readBallot(reader, processes);
    else if (field === 2) answers.push(readResult(reader));
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "attempted", ballot: requireField(ballot, "ballot"), answers };
}

function readChosenReply(reader: WireReader, processes: Processes): Reply<"chosen"> {
  let ballot: ForwardBody["birth"] | undefined;
  let alone = false;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) ballot = readBallot(reader, processes);
    else if (field === 2) alone = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "chosen", ballot: requireField(ballot, "ballot"), alone };
}

function writeResult(writer: WireWriter, { output, revision, version, tag }: ForwardedResult): void {
  const size = (output.kind === "output" ? (output.output?.length ?? 0) : 16) + 3 * (tag?.length ?? 0);
  writer.begin(2, 24 + size + (revision?.length ?? 0));
  if (output.kind === "too-large") writer.double(2, checkUint(output.bytes));
  else if (output.kind === "threw") writer.text(3, output.error);
  else if (output.output !== undefined) writer.bytes(1, output.output);
  if (revision !== undefined) writer.text(4, revision);
  writer.double(5, checkUint(version));
  if (tag !== undefined) writer.text(6, tag);
  writer.end();
}

function readResult(reader: WireReader): ForwardedResult {
  const outputs: ForwardedOutput[] = [];
  let revision: string | undefined;
  let version = 0;
  let tag: string | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) outputs.push({ kind: "output", output: new Uint8Array(reader.bytes()) });
    else if (field === 2) outputs.push({ kind: "too-large", bytes: checkUint(reader.double()) });
    else if (field === 3) outputs.push({ kind: "threw", error: reader.text() });
    else if (field === 4) revision = reader.text();
    else if (field === 5) version = checkUint(reader.double());
    else if (field === 6) tag = reader.text();
    else reader.skip();
  }
  reader.leave(outer);
  if (outputs.length > 1)
    throw new DecodeError("a peer's response to a forwarded request has more than one result field");
  const answer = { output: outputs[0] ?? { kind: "output", output: undefined }, revision, version } as const;
  return tag === undefined ? answer : { ...answer, tag };
}

function checkUint(value: number): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new DecodeError(`a number in a peer message must be an integer from 0 to 2^53 - 1, got ${value}`);
}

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
