import type {
  ChangeRecord,
  Configuration,
  ConfigurationEntry,
  Member,
  ProbeResponse,
  Progress,
  Rejection,
  StoreId,
} from "@quorate/replica";
import { assertValidConfiguration } from "@quorate/replica/internal";
import * as wire from "../gen/peer-codec.ts";
import { type BodyCodecs, checkUint, emptyCodec, requireField } from "./body-codec.ts";
import { fromWireName, reasons, stages } from "./enums.ts";

type NodeId = Member["node"];
type Phase = Progress["phase"];
type ChangeKind = "install" | "installed" | "announce" | "announced" | "adopt" | "adopted" | "note" | "noted";
type JoinKind = "probe" | "probed" | "reserve" | "reserved" | "meet" | "met";

/** The number of `PeerMessage.adopted`. */
const adoptedField = 19;

/** Codecs for forming a cluster and changing its configuration, and for rejections, which may carry configurations. */
export const membershipCodecs: BodyCodecs<ChangeKind | JoinKind | "refused"> = {
  install: {
    write: (writer, { link }, processes) => wire.writeConfigurationLink(writer, encodeEntry(link), processes),
    read: (reader, processes) => ({
      kind: "install",
      link: decodeEntry(wire.readConfigurationLink(reader, processes)),
    }),
  },
  installed: emptyCodec({ kind: "installed" }),
  announce: {
    write: (writer, { progress }) => wire.writeAnnouncement(writer, progress),
    read: (reader) => ({ kind: "announce", progress: decodeProgress(wire.readAnnouncement(reader)) }),
  },
  announced: emptyCodec({ kind: "announced" }),
  adopt: {
    write: (writer, { links }, processes) =>
      wire.writeConfigurationLinks(writer, { links: links.map(encodeEntry) }, processes),
    read: (reader, processes) => {
      const { links } = wire.readConfigurationLinks(reader, processes);
      return { kind: "adopt", links: links.map(decodeEntry) };
    },
  },
  adopted: {
    isScalar: true,
    write: (writer, { epoch }) => writer.double(adoptedField, checkUint(epoch, "epoch")),
    read: (reader) => ({ kind: "adopted", epoch: checkUint(reader.double(), "epoch") }),
  },
  note: { write: wire.writeLevel, read: (reader) => ({ kind: "note", ...wire.readLevel(reader) }) },
  noted: { write: wire.writeLevel, read: (reader) => ({ kind: "noted", ...wire.readLevel(reader) }) },
  probe: emptyCodec({ kind: "probe" }),
  probed: {
    write: (writer, { answer }) =>
      wire.writeProbed(writer, { ...answer, stage: stages[answer.stage], witness: answer.role && true }),
    read: (reader) => ({ kind: "probed", answer: decodeProbeResponse(wire.readProbed(reader)) }),
  },
  reserve: {
    write: wire.writeReserve,
    read: (reader) => {
      const { token, list, former } = wire.readReserve(reader);
      return { kind: "reserve", token, list, former: former as StoreId };
    },
  },
  reserved: emptyCodec({ kind: "reserved" }),
  meet: emptyCodec({ kind: "meet" }),
  met: { write: wire.writeMet, read: (reader) => ({ kind: "met", ...wire.readMet(reader) }) },
  refused: {
    write: (writer, rejection, processes) => wire.writeRefused(writer, encodeRejection(rejection), processes),
    read: (reader, processes) => decodeRejection(wire.readRefused(reader, processes)),
  },
};

function encodeRejection(rejection: Rejection): wire.Refused {
  if (rejection.why === "stale") return { why: "STALE", links: rejection.links.map(encodeEntry) };
  if (rejection.why === "behind") return { why: "BEHIND", epoch: rejection.epoch };
  return { why: reasons[rejection.why], detail: rejection.detail };
}

function encodeEntry({ configuration, ballot }: ConfigurationEntry): wire.ConfigurationLink {
  return { configuration: encodeConfiguration(configuration), ballot };
}

function encodeConfiguration(configuration: Configuration): wire.Configuration {
  const common = { ...configuration, changes: configuration.changes?.map(encodeChange) };
  if (configuration.kind === "stable") {
    const { members, cut } = configuration;
    return { ...common, ...encodeRoles(members), stable: { members: members.map(encodeMember), cut } };
  }
  const joint = { old: configuration.old.map(encodeMember), new: configuration.new.map(encodeMember) };
  return { ...common, ...encodeRoles([...configuration.old, ...configuration.new]), joint };
}

function encodeChange({ abort, ...change }: ChangeRecord): wire.ChangeRecord {
  return { ...change, abortCause: abort?.cause, detail: abort?.detail };
}

function encodeRoles(members: readonly Member[]): Pick<wire.Configuration, "witnesses" | "suspended"> {
  const storesWith = (wanted: Member["role"]) => [
    ...new Set(members.filter(({ role }) => role === wanted).map(({ store }) => store)),
  ];
  const witnesses = storesWith("witness");
  return witnesses.length === 0 ? {} : { witnesses, suspended: storesWith("suspended") };
}

function encodeMember({ node, store, address }: Member): wire.Member {
  return { name: node, storeId: store, peerUrl: address };
}

function decodeProgress({ phase, target, ...counts }: wire.AnnouncementReceived): Progress {
  if (!isPhase(phase)) throw new Error(`unknown phase ${phase} in a peer's membership change progress message`);
  return { phase, ...counts, target: target as NodeId[] };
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
    version,
    ...(level === undefined ? {} : { level }),
    ...(witness ? { role: "witness" as const } : {}),
  };
  const stage = fromWireName(stages, received.stage);
  if (stage !== undefined) return { ...common, stage };
  throw new Error(`a peer reported the unknown membership state ${received.stage}; it may run a newer release`);
}

function decodeRejection({ why, links, epoch, detail }: wire.RefusedReceived): Rejection {
  if (why === "STALE") return { kind: "refused", why: "stale", links: links.map(decodeEntry) };
  if (why === "BEHIND") return { kind: "refused", why: "behind", epoch };
  const reason = fromWireName(reasons, why);
  if (reason !== undefined) return { kind: "refused", why: reason, detail };
  throw new Error(`unknown rejection reason ${why} in a peer message`);
}

function decodeEntry(link: wire.ConfigurationLinkReceived): ConfigurationEntry {
  const configuration = assertValidConfiguration(
    decodeConfiguration(requireField(link.configuration, "configuration")),
  );
  return { configuration, ballot: requireField(link.ballot, "ballot") };
}

function decodeConfiguration(received: wire.ConfigurationReceived): Configuration {
  const { epoch, level, stable, joint, since, joined, trustedSince, witnesses, suspended, changes } = received;
  const withRoles = (list: readonly wire.MemberReceived[], suspendedStores: readonly string[]): readonly Member[] =>
    list.map(decodeMember).map((member) => {
      if (witnesses.includes(member.store)) return { ...member, role: "witness" };
      return suspendedStores.includes(member.store) ? { ...member, role: "suspended" } : member;
    });
  const common = {
    epoch,
    id: received.id as Configuration["id"],
    parent: received.parent as Configuration["parent"],
    ...(level === undefined ? {} : { level }),
    ...(since === undefined ? {} : { since }),
    ...(trustedSince === undefined ? {} : { trustedSince }),
    ...(joined.length === 0 ? {} : { joined }),
    ...(changes.length === 0 ? {} : { changes: changes.map(decodeChange) }),
  };
  if (stable !== undefined) {
    const { members, cut } = stable;
    const known = { ...common, kind: "stable", members: withRoles(members, suspended) } as const;
    return cut.length === 0 ? known : { ...known, cut: cut as StoreId[] };
  }
  const { old, new: joining } = requireField(joint, "member set");
  return { ...common, kind: "joint", old: withRoles(old, suspended), new: withRoles(joining, []) };
}

/** The cause is validated with the configuration. */
function decodeChange(received: wire.ChangeRecordReceived): ChangeRecord {
  const { id, epoch, digest, members, added, removed, moved, abortCause: cause, detail } = received;
  const end = cause !== undefined && { abort: { cause, detail } };
  const identity = { id, epoch, ...(digest !== undefined && { digest }) };
  return { ...identity, members, added, removed, moved, ...end } as object as ChangeRecord;
}

function decodeMember({ name, storeId, peerUrl }: wire.MemberReceived): Member {
  return { node: name as NodeId, store: storeId as StoreId, address: peerUrl };
}
