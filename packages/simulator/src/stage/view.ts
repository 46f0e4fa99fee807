import type { Configuration, Member, Message, Progress } from "@quorate/replica";
import {
  isReserved,
  configurationKey,
  decodeConfiguration,
  decodeEnvelope,
  readRecords,
} from "@quorate/replica/internal";
import { type Ballot, type Register, type TransactionRecord, compareBallots, isZeroBallot } from "@quorate/synod";
import type { SimNode } from "../world/node.ts";
import { textOf } from "../text.ts";
import type { TraceEvent } from "../trace.ts";
import type { Violation } from "../watching/invariant-monitor.ts";
import { type ClusterObserver, includesStore } from "../invariants/cluster-observer.ts";
import type { ChangeView } from "./changes.ts";
import type { OperationView } from "./clients.ts";
import type { NetworkMode } from "./command.ts";
import type { FrameInFlight, Wall } from "./network.ts";

/** A ballot for display. `by` is the name of the proposing node, or empty if it is unknown. */
export interface BallotView {
  readonly epoch: number;
  readonly counter: number;
  readonly by: string;
}

/** The durable state of a register on one node. An undefined ballot means nothing was promised or accepted. */
export interface RegisterView {
  readonly key: string;
  readonly promised: BallotView | undefined;
  readonly accepted: BallotView | undefined;
  /** The accepted value. Undefined for a tombstone, or if nothing was accepted. */
  readonly value: string | undefined;
  readonly isTombstone: boolean;
  /** The number of changes since the key was created. */
  readonly version: number;
  /** Whether this is the highest ballot of the key that a quorum accepted. */
  readonly isChosen: boolean;
}

/** A transaction record on a node's disk (M2). */
export interface RecordView {
  readonly id: string;
  readonly keys: readonly string[];
  readonly isCommitted: boolean;
  /** The value that the transaction replaced on each key, undefined for an absent one. Empty once it is committed. */
  readonly previous: readonly (string | undefined)[];
}

/** A chosen configuration: one member set if stable, two if joint. */
export interface ConfigurationView {
  readonly epoch: number;
  readonly id: string;
  readonly kind: "stable" | "joint";
  /** The members, or the new set if joint. Includes members whose node has lost its store. */
  readonly members: readonly string[];
  /** The old set while joint; empty while stable. */
  readonly old: readonly string[];
  /** The roles of the `members` that are not voters, by name. Absent if all are voters. */
  readonly roles?: Readonly<Record<string, "witness" | "suspended">>;
  /** Like `roles`, for `old`. */
  readonly oldRoles?: Readonly<Record<string, "witness" | "suspended">>;
}

/** The lifecycle stage of a node (R12). `opening` means that its process is reading the store. */
export type NodeStage = "opening" | "blank" | "forming" | "joining" | "member" | "retired" | "down";

export interface NodeView {
  readonly name: string;
  readonly stage: NodeStage;
  readonly isPaused: boolean;
  /** The first characters of the store ID, or empty if the node has no store yet. */
  readonly store: string;
  /** The configuration its store adopted durably. */
  readonly adopted: ConfigurationView | undefined;
  /** Whether the node is a member of the latest configuration but has lost its store, and so must be replaced. */
  readonly isStranger: boolean;
  /** Registers by key, the reserved ones first. */
  readonly registers: readonly RegisterView[];
  /** The transaction records. Absent if there are none. */
  readonly records?: readonly RecordView[];
  /** The number of batches that are written but not yet synced. */
  readonly pendingBatches: number;
  readonly pendingOperations: number;
}

/** One request or response in a frame. */
export interface MessageView {
  readonly isAnswer: boolean;
  readonly what: string;
  /** The key of the request. For a response, the key of the corresponding request. */
  readonly key: string | undefined;
  /** Like `key`, for a request on all keys of a transaction. Absent for other requests. */
  readonly keys?: readonly string[];
  readonly ballot: BallotView | undefined;
  /** Present if the message is a ticket notice that ends a reservation. */
  readonly isRelease?: true;
  /** The reason, if the message is a rejection. */
  readonly why: string | undefined;
}

export interface FrameView extends Omit<FrameInFlight, "frame"> {
  readonly epoch: number;
  readonly messages: readonly MessageView[];
}

/** A trace event and the step in which it occurred. */
export interface FeedEntry extends Omit<TraceEvent, "data"> {
  readonly step: number;
}

/** The complete state of an interactive simulation for display. Plain data. */
export interface StageView {
  /** The number of steps so far, counting both events and commands. */
  readonly step: number;
  readonly nowMs: number;
  readonly mode: NetworkMode;
  /** Whether the cluster is idle: no frame, operation, membership change, node startup or disk sync is pending. */
  readonly isQuiet: boolean;
  readonly nodes: readonly NodeView[];
  /** The chosen configurations that any store adopted, oldest first. */
  readonly chain: readonly ConfigurationView[];
  /** The progress of the running membership change, if any. */
  readonly progress: Progress | undefined;
  readonly frames: readonly FrameView[];
  readonly walls: readonly Wall[];
  readonly operations: readonly OperationView[];
  readonly changes: readonly ChangeView[];
  /** The most recent events, oldest first, excluding frame sends and arrivals. */
  readonly feed: readonly FeedEntry[];
  readonly violation: Violation | undefined;
}

/** Global knowledge for building views: the state of all disks and messages, and the node of each process. */
export interface ViewContext {
  readonly observer: ClusterObserver;
  readonly nodeOf: (process: string) => string;
}

/** Converts a configuration for display. */
export function configurationView(configuration: Configuration): ConfigurationView {
  const { epoch, id, kind } = configuration;
  const [members, old] =
    configuration.kind === "stable" ? [configuration.members, []] : [configuration.new, configuration.old];
  const [roles, oldRoles] = [rolesIn(members), rolesIn(old)];
  const sets = { members: members.map(({ node }) => node), old: old.map(({ node }) => node) };
  return { epoch, id, kind, ...sets, ...(roles && { roles }), ...(oldRoles && { oldRoles }) };
}

function rolesIn(members: readonly Member[]): ConfigurationView["roles"] {
  const entries = members.flatMap(({ node, role }) => (role === undefined ? [] : [[node, role] as const]));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Converts a node's process state and durable state for display. */
export function nodeView(node: SimNode, context: ViewContext): NodeView {
  const { observer } = context;
  const { disk, owner, replica } = node;
  const store = observer.storeOn(disk);
  // A disk that was wiped and not formatted yet has no store.
  const present = store?.image === disk.image ? store : undefined;
  const { latest } = observer;
  const isNamed = latest !== undefined && configurationView(latest).members.includes(node.name);
  const records = readRecords(disk.image.meta).map(recordView);
  return {
    name: node.name,
    stage: owner.alive ? (replica?.status().stage.kind ?? "opening") : "down",
    isPaused: owner.alive && owner.paused,
    store: present?.id.slice(0, 6) ?? "",
    adopted: present?.configuration && configurationView(present.configuration),
    isStranger: isNamed && (present === undefined || !includesStore(latest, present.id)),
    registers: [...disk.image.registers]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, register]) => registerView(key, register, context)),
    ...(records.length > 0 && { records }),
    pendingBatches: disk.pending.length,
    pendingOperations: replica?.status().pendingOperations ?? 0,
  };
}

/** Converts a frame for display. */
export function frameView(flight: FrameInFlight, context: ViewContext): FrameView {
  const { frame, ...view } = flight;
  return { ...view, epoch: frame.epoch, messages: frame.messages.map((message) => messageView(message, context)) };
}

/** Summarizes a message for display. */
export function messageView(message: Message, { observer, nodeOf }: ViewContext): MessageView {
  const { body } = message;
  const request = message.kind === "answer" ? observer.questionOf(message.process, message.attempt) : message.body;
  const ballot =
    "ballot" in body ? body.ballot : "highest" in body ? body.highest : "ticket" in body ? body.ticket : undefined;
  return {
    isAnswer: message.kind === "answer",
    what: body.kind,
    key: request !== undefined && "key" in request ? request.key : undefined,
    ...(request !== undefined && "keys" in request && { keys: request.keys }),
    ballot: ballot === undefined ? undefined : ballotView(ballot, nodeOf),
    ...(body.kind === "ticket" && body.keyHashes.length === 0 && { isRelease: true }),
    why: body.kind === "refused" ? body.why : undefined,
  };
}

function registerView(
  key: string,
  { promised, accepted, value }: Register,
  { observer, nodeOf }: ViewContext,
): RegisterView {
  const chosen = observer.chosen.get(key);
  const envelope = value === undefined || isReserved(key) ? undefined : decodeEnvelope(value);
  return {
    key,
    promised: isZeroBallot(promised) ? undefined : ballotView(promised, nodeOf),
    accepted: isZeroBallot(accepted) ? undefined : ballotView(accepted, nodeOf),
    value:
      key === configurationKey && value !== undefined
        ? configurationText(value)
        : envelope?.payload && textOf(envelope.payload),
    isTombstone: envelope !== undefined && envelope.payload === undefined,
    version: envelope?.version ?? 0,
    isChosen: chosen !== undefined && !isZeroBallot(accepted) && compareBallots(chosen, accepted) === 0,
  };
}

function recordView({ id, keys, previous }: TransactionRecord): RecordView {
  const payloads = (previous ?? []).map((value) => decodeEnvelope(value).payload);
  return { id, keys, isCommitted: previous === undefined, previous: payloads.map((each) => each && textOf(each)) };
}

function configurationText(value: Uint8Array): string {
  const { kind, members, old, roles, oldRoles } = configurationView(decodeConfiguration(value));
  const formatMembers = (set: readonly string[], rolesOfSet: ConfigurationView["roles"]): string =>
    set.map((name) => (rolesOfSet?.[name] === undefined ? name : `${name} (${rolesOfSet[name]})`)).join(" ");
  return kind === "stable"
    ? formatMembers(members, roles)
    : `${formatMembers(old, oldRoles)} → ${formatMembers(members, roles)}`;
}

function ballotView({ epoch, counter, proposer }: Ballot, nodeOf: (process: string) => string): BallotView {
  return { epoch, counter, by: nodeOf(proposer) };
}
