import { resolve } from "node:path";
import type { Message, ProposerId } from "../../packages/replica/src/index.ts";
import { copyShortLived } from "../../packages/replica/src/internal.ts";
import { frameWith, sampleMessages } from "../../packages/replica/src/testing/index.ts";
import { decodeFrame } from "../../packages/transport-grpc/src/codec/decode.ts";
import { encodeFrame } from "../../packages/transport-grpc/src/codec/encode.ts";
import { type Codec, codecOf } from "../../protos/src/codec.ts";
import * as protos from "../../protos/src/index.ts";

// Compares the CPU time to encode and decode hot-path messages with the codec in use, the schema interpreter of the unary
// calls, and protobufjs. The last two only round-trip their own objects, so their figures omit the conversion to and from
// the objects that a node uses, except for accepts. An argument adds the session codec of another checkout:
//
//   node --conditions=@quorate/source tools/protos/benchmark.ts [OTHER/protos/src/index.ts]

const batch = 100;
const [, , otherPath] = process.argv;
const other = otherPath === undefined ? undefined : ((await import(resolve(otherPath))) as typeof protos);

/** Returns the lowest CPU time of each task in nanoseconds per item. Samples are interleaved, to share any noise. */
function measure(items: number, tasks: Readonly<Record<string, () => unknown>>): Record<string, number> {
  const best: Record<string, number> = {};
  const runs = Math.ceil(10_000 / items);
  for (let sample = 0; sample < 15; sample++) {
    for (const [name, task] of Object.entries(tasks)) {
      const before = process.cpuUsage();
      for (let run = 0; run < runs; run++) task();
      const { user, system } = process.cpuUsage(before);
      const ns = Math.round(((user + system) * 1_000) / (runs * items));
      best[name] = Math.min(best[name] ?? ns, ns);
    }
  }
  return best;
}

function alternativeCodecs(
  type: string,
  bytes: Buffer,
  convert = (message: never): object => message,
): Record<string, () => unknown> {
  const roundTrip = ({ serialize, deserialize }: Codec): (() => unknown) => {
    const message = deserialize(bytes);
    return () => convert(deserialize(serialize(message)) as never);
  };
  return {
    interpreter: roundTrip(codecOf(`quorate.v1.${type}`)),
    protobufjs: roundTrip(protos.packageDefinition[`quorate.v1.${type}`] as unknown as Codec),
  };
}

function measureSession(
  type: "SessionRequests" | "SessionResponses",
  write: (codec: typeof protos, writer: protos.WireWriter, id: number) => void,
): Record<string, number> {
  const createEncoder = (codec: typeof protos): (() => Buffer) => {
    const writer = new codec.WireWriter();
    return () => {
      for (let id = 1; id <= batch; id++) write(codec, writer, id);
      return writer.finish();
    };
  };
  const roundTrip = (codec: typeof protos): (() => unknown) => {
    const encode = createEncoder(codec);
    return () => (type === "SessionRequests" ? codec.readRequests : codec.readResponses)(encode());
  };
  const baseline = other === undefined ? {} : { other: roundTrip(other) };
  return measure(batch, {
    "in use": roundTrip(protos),
    ...alternativeCodecs(type, createEncoder(protos)()),
    ...baseline,
  });
}

function measurePeer(
  messages: readonly Message[],
  items = messages.length,
  convert?: (frame: protos.FrameReceived) => object,
): Record<string, number> {
  const frame = frameWith(messages);
  return measure(items, {
    "in use": () => decodeFrame(encodeFrame(frame)),
    ...alternativeCodecs("Frame", encodeFrame(frame), convert),
  });
}

/** A batch of one kind of message, with consecutive attempt numbers. */
function createBatch(kind: Message["body"]["kind"]): readonly Message[] {
  const sample = sampleMessages.find(({ body }) => body.kind === kind);
  if (sample === undefined) throw new Error(`no sample message has the kind ${kind}`);
  return Array.from({ length: batch }, (_, index) => ({ ...sample, attempt: index + 1 }));
}

/** Converts decoded accepts to the messages that a node uses, without validating them. */
function toAcceptMessages({ messages, processes }: protos.FrameReceived): object {
  return messages.flatMap(({ attempt, accept }) => {
    const { epoch, proposer: index, keys, counters, nexts, values } = accept as protos.AcceptsReceived;
    const proposer = processes[index - 1];
    return keys.map((key, row) => {
      const ballot = { epoch, counter: Number(counters[row]), proposer };
      const next = nexts[row] === "0" ? undefined : { epoch, counter: Number(nexts[row]), proposer };
      const body = { kind: "accept", key, ballot, value: copyShortLived(values[row] ?? Buffer.of()), next };
      return { kind: "question", attempt: attempt + row, body };
    });
  });
}

const [key, value, revision] = ["users/000123", Buffer.alloc(256, 1), "3.1234.0123456789abcdef.0"];
const ballot = { epoch: 3, counter: 1234, proposer: "0123456789abcdef" as ProposerId };
const fillPage = <Item>(item: Item): Item[] => Array.from({ length: 1_000 }, () => item);
const copies = { keys: fillPage(key), ballots: fillPage(ballot), values: fillPage(value) };

console.table({
  "session put request": measureSession("SessionRequests", (codec, writer, id) =>
    codec.writeRequest(writer, id, 9_500, { kind: "put", key, value }),
  ),
  "session get request": measureSession("SessionRequests", (codec, writer, id) =>
    codec.writeRequest(writer, id, 9_500, { kind: "get", key }),
  ),
  "session put response": measureSession("SessionResponses", (codec, writer, id) =>
    codec.writeResponse(writer, id, { kind: "put", revision, version: 7, created: false }),
  ),
  "session get response": measureSession("SessionResponses", (codec, writer, id) =>
    codec.writeResponse(writer, id, { kind: "get", value, revision, version: 7 }),
  ),
  "peer accept": measurePeer(createBatch("accept"), batch, toAcceptMessages),
  "peer prepare": measurePeer(createBatch("prepare")),
  "peer forward": measurePeer(createBatch("forward")),
  "peer copied register": measurePeer([{ kind: "question", attempt: 1, body: { kind: "fill", copies } }], 1_000),
});
