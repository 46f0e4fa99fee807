import { WireWriter, services } from "@quorate/protos/contract";
import type * as wire from "@quorate/protos/contract";
import type {
  ChangeRecord,
  ResponseBody,
  Ballot,
  Configuration,
  ConfigurationEntry,
  Frame,
  Member,
  Message,
  ProbeResponse,
  RequestBody,
  Rejection,
} from "@quorate/replica";
import { type CodedBody, codecOf } from "./codecs.ts";
import { ProcessTable } from "./body-codec.ts";
import { type RunBody, isRunBody, collectRun, estimateRunSize, writeRun } from "./run-codec.ts";
import { encodePrefix } from "./frame-prefix.ts";
import { reasons, stages } from "./enums.ts";

/** Reused for every frame. This is safe because encoding is synchronous. */
const headers = new WireWriter();
const bodies = new WireWriter();

/** The encoding of a frame is `head` followed by `tail`. Frames with the same large request share their `tail`. */
export interface EncodedFrame {
  readonly head: Buffer;
  readonly tail: Buffer;
}

export function lengthOf({ head, tail }: EncodedFrame): number {
  return head.length + tail.length;
}

const noBytes = Buffer.alloc(0);
/** A request of this size travels in a frame of its own. It goes to every voter, and is encoded once for all of them. */
const sharedBytesMin = 256 * 1024;
const sharedRequests = new WeakMap<Message, { readonly tail: Buffer; readonly processes: readonly string[] }>();

/**
 * Encodes a frame for the wire; the inverse of `decodeFrame`. Throws if a number is not a non-negative safe integer.
 */
export function encodeFrame(frame: Frame): Buffer {
  const { head, tail } = encodeInParts(frame);
  return tail.length === 0 ? head : Buffer.concat([head, tail]);
}

export function encodeInParts(frame: Frame): EncodedFrame {
  try {
    return writeFrame(frame);
  } finally {
    // Discard any partial output of a frame that failed to encode.
    headers.reset();
    bodies.reset();
  }
}

function writeFrame(frame: Frame): EncodedFrame {
  const processes = new ProcessTable();
  const request = frame.messages.length === 1 && frame.messages[0]?.kind === "question" ? frame.messages[0] : undefined;
  let shared = request && sharedRequests.get(request);
  if (shared !== undefined) for (const id of shared.processes) processes.position(id);
  checkUint(frame.epoch);
  headers.fields(encodePrefix(frame));
  headers.double(8, checkUint(frame.durable));
  for (const { process, durable } of frame.seen) {
    headers.begin(9);
    headers.varint(1, processes.position(process));
    headers.double(2, checkUint(durable));
    headers.end();
  }
  if (shared === undefined)
    for (let start = 0; start < frame.messages.length;) start = writeMessages(frame.messages, start, processes);
  if (request !== undefined && bodies.length >= sharedBytesMin)
    sharedRequests.set(request, (shared = { tail: bodies.finish(), processes: processes.ids }));
  // The table precedes the messages, which refer to processes by index, but is complete only now. Moving the messages in
  // place avoids a second buffer for large values.
  for (const id of processes.ids) headers.text(10, id);
  bodies.prepend(headers.finish());
  if (frame.isFull === true) bodies.varint(12, 1);
  if (frame.wallMs !== undefined) bodies.double(13, frame.wallMs);
  if (frame.agreedMs !== undefined) bodies.double(14, frame.agreedMs);
  if (frame.isLeaving === true) bodies.varint(15, 1);
  if (frame.floorCounter !== undefined) bodies.double(16, checkUint(frame.floorCounter));
  return { head: bodies.finish(), tail: shared?.tail ?? noBytes };
}

/** Writes the message or run that begins at `start`, and returns the index of the next message. */
function writeMessages(messages: readonly Message[], start: number, processes: ProcessTable): number {
  const message = messages[start] as Message;
  const { body } = message;
  if (isRunBody(body)) {
    const run = collectRun(messages, start);
    const bytes = estimateRunSize(run);
    beginMessage(message, bytes, processes);
    writeRun(bodies, body, run, bytes, processes);
    bodies.end();
    return start + run.length;
  }
  const coded = codecOf(body);
  if (coded === undefined) {
    bodies.fields(services.Peer.Exchange.requestSerialize({ messages: [toWireMessage(message, processes)] }));
    return start + 1;
  }
  const { field, codec } = coded;
  const bytes = codec.bytes?.(body) ?? 0;
  beginMessage(message, 20 + bytes, processes);
  bodies.begin(field, bytes);
  codec.write(bodies, body, processes);
  bodies.end();
  bodies.end();
  return start + 1;
}

function beginMessage(message: Message, expectedBytes: number, processes: ProcessTable): void {
  bodies.reserve(expectedBytes);
  bodies.begin(11, expectedBytes);
  bodies.double(1, checkUint(message.attempt));
  if (message.kind === "answer") bodies.varint(2, processes.position(message.process));
}

function toWireMessage(message: Message, processes: ProcessTable): wire.PeerMessage {
  const attempt = checkUint(message.attempt);
  if (message.kind === "question") return { attempt, ...encodeRequest(message.body as GeneratedRequest, processes) };
  const process = processes.position(message.process);
  return { attempt, process, ...encodeResponse(message.body as GeneratedResponse, processes) };
}

type GeneratedRequest = Exclude<RequestBody, RunBody | CodedBody>;
type GeneratedResponse = Exclude<ResponseBody, RunBody | CodedBody>;

function encodeRequest(body: GeneratedRequest, processes: ProcessTable): wire.PeerMessage {
  switch (body.kind) {
    case "list":
      return { list: body.after === undefined ? {} : { after: body.after } };
    case "install":
      return { install: encodeEntry(body.link, processes) };
    case "announce": {
      const { phase, epoch, keysDone, keysTotal, bytesDone, target } = body.progress;
      const counts = {
        epoch: checkUint(epoch),
        keysDone: checkUint(keysDone),
        keysTotal: checkUint(keysTotal),
        bytesDone: checkUint(bytesDone),
      };
      return { announce: { phase, ...counts, target: [...target] } };
    }
    case "adopt":
      return { adopt: { links: body.links.map((link) => encodeEntry(link, processes)) } };
    case "probe":
      return { probe: {} };
    case "reserve":
      return { reserve: { token: body.token, list: [...body.list], former: body.former } };
    case "scan": {
      const { after, values, entriesMax = 0, end, sum = 0, isPassing = false, bytesMax = 0 } = body;
      return {
        scan: {
          ...rangeFields(after, end),
          values,
          entriesMax: checkUint(entriesMax),
          sum: checkUint(sum),
          passing: isPassing,
          bytesMax: checkUint(bytesMax),
        },
      };
    }
    case "follow":
      return { follow: { from: body.from, ...rangeFields(undefined, body.end), number: checkUint(body.number) } };
    case "pause": {
      const { process, id, from, end, ttlMs, shouldPassOn } = body;
      const numbers = { process: processes.position(process), id: checkUint(id), ttlMs: checkUint(ttlMs) };
      return { pause: { ...numbers, from, ...rangeFields(undefined, end), shouldPassOn } };
    }
    case "view": {
      const { list, from, end, entriesMax } = body;
      return { view: { list, from, ...rangeFields(undefined, end), entriesMax: checkUint(entriesMax) } };
    }
    case "note":
      return { note: { level: checkUint(body.level) } };
    case "meet":
      return { meet: {} };
    case "cut": {
      const { epoch, after, end, entriesMax, sum = 0 } = body;
      return {
        cut: {
          epoch: checkUint(epoch),
          ...rangeFields(after, end),
          entriesMax: checkUint(entriesMax),
          sum: checkUint(sum),
        },
      };
    }
    case "records":
      return { records: { epoch: checkUint(body.epoch), offset: checkUint(body.offset) } };
    case "release":
      return { release: { epoch: checkUint(body.epoch) } };
  }
}

function encodeResponse(body: GeneratedResponse, processes: ProcessTable): wire.PeerMessage {
  switch (body.kind) {
    case "page": {
      const { keys, last, total } = body.page;
      return { page: { keys: [...keys], last, total: checkUint(total) } };
    }
    case "installed":
    case "announced":
    case "reserved":
    case "released":
      return { [body.kind]: {} };
    case "adopted":
      return { adopted: checkUint(body.epoch) };
    case "probed":
      return { probed: encodeProbeResponse(body.answer) };
    case "noted":
      return { noted: { level: checkUint(body.level) } };
    case "met":
      return { met: { mayBegin: body.mayBegin, isKept: body.isKept } };
    case "refused":
      return { refused: encodeRejection(body, processes) };
  }
}

function rangeFields(after: string | undefined, end: string | undefined): { after?: string; end?: string } {
  return { ...(after === undefined ? {} : { after }), ...(end === undefined ? {} : { end }) };
}

function encodeProbeResponse({ node, store, stage, cluster, version, level, role }: ProbeResponse): wire.Probed {
  const known = { node, store, stage: stages[stage], version: checkUint(version), ...(role && { witness: true }) };
  const probed = level === undefined ? known : { ...known, level: checkUint(level) };
  return cluster === undefined ? probed : { ...probed, cluster };
}

function encodeRejection(rejection: Rejection, processes: ProcessTable): wire.Refused {
  if (rejection.why === "stale")
    return { why: "STALE", links: rejection.links.map((link) => encodeEntry(link, processes)) };
  if (rejection.why === "behind") return { why: "BEHIND", epoch: checkUint(rejection.epoch) };
  return { why: reasons[rejection.why], detail: rejection.detail };
}

function encodeEntry({ configuration, ballot }: ConfigurationEntry, processes: ProcessTable): wire.ConfigurationLink {
  return { configuration: encodeConfiguration(configuration), ballot: encodeBallot(ballot, processes) };
}

function encodeConfiguration(configuration: Configuration): wire.Configuration {
  const { id, parent, level, since, joined, trustedSince, changes } = configuration;
  const epoch = checkUint(configuration.epoch);
  const common = {
    epoch,
    id,
    ...(parent === undefined ? {} : { parent }),
    ...(level === undefined ? {} : { level: checkUint(level) }),
    ...(since === undefined ? {} : { since: checkUint(since) }),
    ...(trustedSince === undefined ? {} : { trustedSince: checkUint(trustedSince) }),
    ...(joined === undefined ? {} : { joined: joined.map((each) => checkUint(each)) }),
    ...(changes === undefined ? {} : { changes: changes.map(encodeChange) }),
    ...encodeRoles(
      configuration.kind === "stable" ? configuration.members : [...configuration.old, ...configuration.new],
    ),
  };
  return configuration.kind === "stable"
    ? { ...common, stable: encodeStableMembers(configuration) }
    : { ...common, joint: { old: configuration.old.map(encodeMember), new: configuration.new.map(encodeMember) } };
}

function encodeChange({ members, added, removed, moved, abort, ...identity }: ChangeRecord): wire.ChangeRecord {
  const names = { members: [...members], added: [...added], removed: [...removed], moved: [...moved] };
  return { ...identity, ...names, ...(abort && { abortCause: abort.cause, detail: abort.detail }) };
}

function encodeRoles(members: readonly Member[]): Pick<wire.Configuration, "witnesses" | "suspended"> {
  const storesWith = (wanted: Member["role"]) => [
    ...new Set(members.filter(({ role }) => role === wanted).map(({ store }) => store)),
  ];
  const witnesses = storesWith("witness");
  return witnesses.length === 0 ? {} : { witnesses, suspended: storesWith("suspended") };
}

function encodeStableMembers({ members, cut }: Extract<Configuration, { readonly kind: "stable" }>): wire.MemberSet {
  const named = { members: members.map(encodeMember) };
  return cut === undefined ? named : { ...named, cut: [...cut] };
}

function encodeMember({ node, store, address }: Member): wire.Member {
  return { name: node, storeId: store, peerUrl: address };
}

function encodeBallot({ epoch, counter, proposer }: Ballot, processes: ProcessTable): wire.Ballot {
  return { epoch: checkUint(epoch), counter: checkUint(counter), proposer: processes.position(proposer) };
}

function checkUint(value: number): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new Error(
    `internal error: a number in an outgoing peer message must be an integer from 0 to 2^53 - 1, got ${value}`,
  );
}
