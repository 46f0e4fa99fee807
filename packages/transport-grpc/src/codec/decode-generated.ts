import { type WireReader, WireWriter, services } from "@quorate/protos/contract";
import type * as wire from "@quorate/protos/contract";
import { assertValidConfiguration } from "@quorate/replica/internal";
import type {
  ResponseBody,
  Ballot,
  ChangeRecord,
  Configuration,
  ConfigurationEntry,
  Member,
  ProbeResponse,
  Progress,
  RequestBody,
  Rejection,
  StoreId,
} from "@quorate/replica";
import { type Processes, processAt } from "./body-codec.ts";
import { checkBallot, requireField } from "./round-codec.ts";
import { fromWireName, reasons, stages } from "./enums.ts";

/** Reused for every field that the schema-driven codec reads. */
const scratchWriter = new WireWriter();

/** Decodes infrequent messages with the schema-driven codec, which accepts only whole frames. */
export function readGeneratedBody(reader: WireReader, processes: Processes): RequestBody | ResponseBody {
  const fieldBytes = reader.whole();
  scratchWriter.begin(11);
  scratchWriter.fields(fieldBytes);
  scratchWriter.end();
  const [message] = services.Peer.Exchange.requestDeserialize(scratchWriter.finish()).messages;
  if (message === undefined) throw new Error("a peer message has no body");
  return decodeRequest(message, processes) ?? decodeResponse(message, processes);
}

type NodeId = Member["node"];
type Phase = Progress["phase"];

function decodeRequest(message: wire.PeerMessageReceived, processes: Processes): RequestBody | undefined {
  switch (message.body) {
    case "list":
      return { kind: "list", after: requireField(message.list, "list").after };
    case "install":
      return { kind: "install", link: decodeEntry(requireField(message.install, "install"), processes) };
    case "announce":
      return { kind: "announce", progress: decodeProgress(requireField(message.announce, "announce")) };
    case "adopt":
      return {
        kind: "adopt",
        links: requireField(message.adopt, "adopt").links.map((link) => decodeEntry(link, processes)),
      };
    case "probe":
      return { kind: "probe" };
    case "reserve": {
      const { token, list, former } = requireField(message.reserve, "reserve");
      return { kind: "reserve", token, list, former: former as StoreId };
    }
    case "scan":
      return decodeScan(requireField(message.scan, "scan"));
    case "follow": {
      const { from, end, number } = requireField(message.follow, "follow");
      return { kind: "follow", from, end, number: checkUint(Number(number), "number") };
    }
    case "pause": {
      const { process, id, from, end, ttlMs, shouldPassOn } = requireField(message.pause, "pause");
      const sender = { process: processAt(process, processes), id: checkUint(Number(id), "id") };
      return { kind: "pause", ...sender, from, end, ttlMs, shouldPassOn };
    }
    case "view": {
      const { list, from, end, entriesMax } = requireField(message.view, "view");
      return { kind: "view", list, from, end, entriesMax };
    }
    case "note":
      return { kind: "note", level: requireField(message.note, "note").level };
    case "meet":
      return { kind: "meet" };
    case "cut": {
      const { epoch, after, end, entriesMax, sum } = requireField(message.cut, "cut");
      const counts = {
        epoch: checkUint(Number(epoch), "epoch"),
        sum: sum === "0" ? undefined : checkUint(Number(sum), "sum"),
      };
      return { kind: "cut", after, end, entriesMax, ...counts };
    }
    case "records": {
      const { epoch, offset } = requireField(message.records, "records");
      return { kind: "records", epoch: checkUint(Number(epoch), "epoch"), offset: checkUint(Number(offset), "offset") };
    }
    case "release":
      return { kind: "release", epoch: checkUint(Number(requireField(message.release, "release").epoch), "epoch") };
    default:
      return undefined;
  }
}

function decodeResponse(message: wire.PeerMessageReceived, processes: Processes): ResponseBody {
  switch (message.body) {
    case "page": {
      const { keys, last, total } = requireField(message.page, "page");
      return { kind: "page", page: { keys, last, total: checkUint(total, "total") } };
    }
    case "installed":
    case "announced":
    case "reserved":
    case "released":
      return { kind: message.body };
    case "adopted":
      return { kind: "adopted", epoch: checkUint(message.adopted, "epoch") };
    case "probed":
      return { kind: "probed", answer: decodeProbeResponse(requireField(message.probed, "probed")) };
    case "noted":
      return { kind: "noted", level: requireField(message.noted, "noted").level };
    case "met": {
      const { mayBegin, isKept } = requireField(message.met, "met");
      return { kind: "met", mayBegin, isKept };
    }
    case "refused":
      return decodeRejection(requireField(message.refused, "refused"), processes);
    default:
      throw new Error(`cannot decode a peer message of type ${message.body}: unexpected encoding`);
  }
}

function decodeScan({ after, values, entriesMax, end, sum, passing, bytesMax }: wire.ScanReceived): RequestBody {
  return {
    kind: "scan",
    after,
    values,
    ...(entriesMax === 0 ? {} : { entriesMax }),
    ...(end === undefined ? {} : { end }),
    ...(sum === "0" ? {} : { sum: checkUint(Number(sum), "sum") }),
    ...(bytesMax === 0 ? {} : { bytesMax }),
    ...(passing ? { isPassing: true } : {}),
  };
}

function decodeProgress(received: wire.AnnouncementReceived): Progress {
  const { phase, target } = received;
  if (!isPhase(phase)) throw new Error(`unknown phase ${phase} in a peer's membership change progress message`);
  return {
    phase,
    epoch: checkUint(received.epoch, "epoch"),
    keysDone: checkUint(received.keysDone, "keysDone"),
    keysTotal: checkUint(received.keysTotal, "keysTotal"),
    bytesDone: checkUint(received.bytesDone, "bytesDone"),
    target: target as NodeId[],
  };
}

const phases: Readonly<Record<Phase, true>> = {
  PROBING: true,
  JOINT: true,
  CATCH_UP: true,
  COMMITTING: true,
  ADOPTING: true,
  DONE: true,
  ABORTED: true,
};

function isPhase(phase: string): phase is Phase {
  return Object.hasOwn(phases, phase);
}

function decodeProbeResponse(received: wire.ProbedReceived): ProbeResponse {
  const { node, store, cluster, version, level, witness } = received;
  const common = {
    node: node as NodeId,
    store: store as StoreId,
    cluster,
    version: checkUint(version, "version"),
    ...decodeLevel(level),
    ...(witness ? { role: "witness" as const } : {}),
  };
  const stage = fromWireName(stages, received.stage);
  if (stage !== undefined) return { ...common, stage };
  throw new Error(`a peer reported the unknown membership state ${received.stage}; it may run a newer release`);
}

function decodeRejection({ why, links, epoch, detail }: wire.RefusedReceived, processes: Processes): Rejection {
  if (why === "STALE")
    return { kind: "refused", why: "stale", links: links.map((link) => decodeEntry(link, processes)) };
  if (why === "BEHIND") return { kind: "refused", why: "behind", epoch: checkUint(epoch, "epoch") };
  const reason = fromWireName(reasons, why);
  if (reason !== undefined) return { kind: "refused", why: reason, detail };
  throw new Error(`unknown rejection reason ${why} in a peer message`);
}

function decodeEntry(link: wire.ConfigurationLinkReceived, processes: Processes): ConfigurationEntry {
  const configuration = assertValidConfiguration(
    decodeConfiguration(requireField(link.configuration, "configuration")),
  );
  return { configuration, ballot: decodeBallot(link.ballot, processes) };
}

function decodeConfiguration(received: wire.ConfigurationReceived): Configuration {
  const { members, stable, joint, since, joined, trustedSince, witnesses, suspended, changes } = received;
  const withRoles = (list: readonly wire.MemberReceived[], suspendedStores: readonly string[]): readonly Member[] =>
    list.map(decodeMember).map((member) => {
      if (witnesses.includes(member.store)) return { ...member, role: "witness" };
      return suspendedStores.includes(member.store) ? { ...member, role: "suspended" } : member;
    });
  const common = {
    epoch: checkUint(received.epoch, "epoch"),
    id: received.id as Configuration["id"],
    parent: received.parent as Configuration["parent"],
    ...decodeLevel(received.level),
    ...(since === undefined ? {} : { since: checkUint(since, "since") }),
    ...(trustedSince === undefined ? {} : { trustedSince: checkUint(trustedSince, "trustedSince") }),
    ...(joined.length === 0 ? {} : { joined: joined.map((each) => checkUint(each, "joined")) }),
    ...(changes.length === 0 ? {} : { changes: changes.map(decodeChange) }),
  };
  if (members === "stable") {
    const { members: named, cut } = requireField(stable, "stable");
    const known = { ...common, kind: "stable", members: withRoles(named, suspended) } as const;
    return cut.length === 0 ? known : { ...known, cut: cut as StoreId[] };
  }
  const { old, new: joining } = requireField(joint, "member set");
  return { ...common, kind: "joint", old: withRoles(old, suspended), new: withRoles(joining, []) };
}

/** The cause is validated with the configuration. */
function decodeChange(received: wire.ChangeRecordReceived): ChangeRecord {
  const { id, epoch, digest, members, added, removed, moved, abortCause: cause, detail } = received;
  const end = cause !== undefined && { abort: { cause, detail } };
  const identity = { id, epoch: checkUint(epoch, "epoch"), ...(digest !== undefined && { digest }) };
  return { ...identity, members, added, removed, moved, ...end } as object as ChangeRecord;
}

function decodeLevel(level: number | undefined): { readonly level?: number } {
  return level === undefined ? {} : { level: checkUint(level, "level") };
}

function decodeMember({ name, storeId, peerUrl }: wire.MemberReceived): Member {
  return { node: name as NodeId, store: storeId as StoreId, address: peerUrl };
}

function decodeBallot(received: wire.BallotReceived | null | undefined, processes: Processes): Ballot {
  const { epoch, counter, proposer } = requireField(received, "ballot");
  return checkBallot({ epoch, counter, proposer: processAt(proposer, processes) });
}

/** Validates an integer that was encoded as a double. */
export function checkUint(value: number | undefined, name: string): number {
  if (value !== undefined && Number.isSafeInteger(value) && value >= 0) return value;
  throw new Error(`${name} must be an integer from 0 to 2^53 - 1, got ${value}`);
}
