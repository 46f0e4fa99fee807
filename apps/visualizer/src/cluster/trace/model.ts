import type { Arrow, Diagram, Mark, Process } from "../../ui/space-time/model.ts";
import { colourOf } from "../diagram.ts";
import type { TraceRecord } from "./read.ts";

/** A frame of a trace: the events where it was sent and where it arrived. */
export interface Transmission {
  readonly sent: number;
  /** The index of the arrival event; undefined if the frame never arrived. */
  readonly arrived: number | undefined;
  /** Whether this is a duplicate delivery. */
  readonly isCopy: boolean;
}

/** Restricts the displayed events by node, key or kind. */
export interface Filter {
  /** The node whose events are shown; empty for all nodes. */
  readonly node: string;
  readonly key: string;
  readonly kinds: readonly KindGroup[];
}

/** Kinds of events that are shown or hidden together. */
export const kindGroups = ["frames", "disks", "membership", "clients", "faults"] as const;
/** The name of a group of event kinds. */
export type KindGroup = (typeof kindGroups)[number];

const groupOf: Readonly<Record<string, KindGroup>> = {
  send: "frames",
  arrive: "frames",
  durable: "disks",
  adopted: "membership",
  retired: "membership",
  change: "membership",
  "ask-change": "membership",
  "change-ended": "membership",
  "ask-abort": "membership",
  call: "clients",
  return: "clients",
  settled: "clients",
  conflict: "clients",
};

/** The group of all event kinds not assigned to another group. */
const otherGroup: KindGroup = "faults";

/** The process that clients and administrators share. */
const clientsProcess = "clients";

/** The nodes of a trace, in the order they started. */
export function nodesOf(events: readonly TraceRecord[]): readonly string[] {
  const nodes = new Set<string>();
  for (const { kind, where } of events) if (kind === "start" || kind === "durable") nodes.add(where);
  return [...nodes];
}

/** Matches each arrival to its send event. Frames have no id, so the header and attempts identify them. */
export function matchTransmissions(events: readonly TraceRecord[]): readonly Transmission[] {
  const transmissions: { sent: number; arrived: number | undefined; isCopy: boolean }[] = [];
  const waiting = new Map<string, { readonly queue: number[]; next: number }>();
  for (const [index, event] of events.entries()) {
    if (event.kind === "send") {
      waiting
        .getOrInsertComputed(frameIdentity(event.data), () => ({ queue: [], next: 0 }))
        .queue.push(transmissions.length);
      transmissions.push({ sent: index, arrived: undefined, isCopy: false });
    } else if (event.kind === "arrive") {
      const sent = waiting.get(frameIdentity(event.data));
      if (sent === undefined) continue;
      const transmission = transmissions[sent.queue[sent.next] ?? -1];
      if (transmission !== undefined) {
        transmission.arrived = index;
        sent.next++;
      } else {
        const first = transmissions[sent.queue.at(-1) ?? -1];
        if (first !== undefined) transmissions.push({ sent: first.sent, arrived: index, isCopy: true });
      }
    }
  }
  return transmissions;
}

/** The indices of the events that match a filter. Violations always match. */
export function filterEvents(events: readonly TraceRecord[], { node, key, kinds }: Filter): readonly number[] {
  const kept: number[] = [];
  for (const [index, event] of events.entries()) {
    const isKept =
      event.kind === "violation" ||
      (kinds.includes(groupOf[event.kind] ?? otherGroup) &&
        (node === "" || event.where === node || eventMentions(event, node)) &&
        (key === "" || eventMentions(event, key) || carriesKey(event, key)));
    if (isKept) kept.push(index);
  }
  return kept;
}

/** A trace as a diagram: one row for each event that is shown. */
export function buildTraceDiagram(
  events: readonly TraceRecord[],
  transmissions: readonly Transmission[],
  shown: readonly number[],
): Diagram {
  const nodes = nodesOf(events);
  const processes: readonly Process[] = [
    ...nodes.map((name, index) => ({ id: name, label: name, colour: colourOf(index) })),
    { id: clientsProcess, label: clientsProcess, colour: "var(--muted)" },
  ];
  const rows = new Map(shown.map((index, row) => [index, row]));
  const known = new Set(nodes);
  const marks: Mark[] = [];
  for (const [row, index] of shown.entries()) {
    const event = events[index] as TraceRecord;
    if (event.kind === "send" || event.kind === "arrive") continue;
    marks.push({ process: processOf(events, index, known), at: row, kind: event.kind, label: labelOf(event) });
  }
  const arrows = transmissions.flatMap((transmission): readonly Arrow[] => {
    const fromAt = rows.get(transmission.sent);
    if (fromAt === undefined) return [];
    const { where, detail, data } = events[transmission.sent] as TraceRecord;
    const toAt = transmission.arrived === undefined ? undefined : rows.get(transmission.arrived);
    // An arrival that the filter hides is left out of the diagram.
    if (transmission.arrived !== undefined && toAt === undefined) return [];
    const to = destinationNode(data);
    const state = toAt === undefined ? "lost" : transmission.isCopy ? "duplicate" : "delivered";
    return [{ from: where, fromAt, to, toAt, label: detail.replace(/^to \S+: /, ""), kind: "frame", state }];
  });
  return { processes, marks, arrows };
}

/** An abbreviated ballot, whose proposer is known only by id. */
export interface TraceBallot {
  readonly epoch: number;
  readonly counter: number;
  readonly proposer: string;
}

export interface TraceRegister {
  readonly key: string;
  readonly promised: TraceBallot | undefined;
  readonly accepted: TraceBallot | undefined;
}

/** The state of a node at one event of a trace. */
export interface TraceNode {
  readonly name: string;
  readonly isUp: boolean;
  /** The latest configuration epoch that the node adopted; 0 if there is none. */
  readonly epoch: number;
  readonly registers: readonly TraceRegister[];
}

/** The node states up to and including an event. */
export function nodeStatesAt(events: readonly TraceRecord[], last: number): readonly TraceNode[] {
  const nodes = new Map<string, { isUp: boolean; epoch: number; registers: Map<string, TraceRegister> }>();
  const nodeOf = (name: string) =>
    nodes.getOrInsertComputed(name, () => ({ isUp: false, epoch: 0, registers: new Map() }));
  for (let index = 0; index <= last && index < events.length; index++) {
    const { kind, where, detail, data } = events[index] as TraceRecord;
    if (kind === "start") nodeOf(where).isUp = true;
    else if (kind === "crash") {
      nodeOf(where).isUp = false;
      if (detail === "disk wiped" || detail === "disk replaced")
        nodes.set(where, { ...nodeOf(where), epoch: 0, registers: new Map() });
    } else if (kind === "adopted") nodeOf(where).epoch = Number(/^epoch (\d+)/.exec(detail)?.[1] ?? 0);
    else if (kind === "durable") {
      const { registers } = nodeOf(where);
      for (const register of registersOf(data)) {
        if (register.promised === undefined && register.accepted === undefined) registers.delete(register.key);
        else registers.set(register.key, register);
      }
    }
  }
  return [...nodes].map(([name, { isUp, epoch, registers }]) => ({
    name,
    isUp,
    epoch,
    registers: [...registers.values()].toSorted((a, b) => (a.key < b.key ? -1 : 1)),
  }));
}

/** Formats an event as one line. */
export function labelOf({ kind, where, detail }: TraceRecord): string {
  return `${where} ${kind}${detail === "" ? "" : ` ${detail}`}`;
}

function registersOf(data: unknown): readonly TraceRegister[] {
  const { registers } = (data ?? {}) as { readonly registers?: unknown };
  return Array.isArray(registers) ? (registers as readonly TraceRegister[]) : [];
}

/**
 * The process at which an event is drawn: its node, the clients or, for a violation, the node of the previous event.
 */
function processOf(events: readonly TraceRecord[], index: number, nodes: ReadonlySet<string>): string {
  const { kind, where } = events[index] as TraceRecord;
  if (nodes.has(where)) return where;
  if (kind !== "violation") return clientsProcess;
  for (let before = index - 1; before >= 0; before--) {
    const name = events[before]?.where ?? "";
    if (nodes.has(name)) return name;
  }
  return clientsProcess;
}

interface FrameData {
  readonly from?: { readonly process?: string };
  readonly to?: string;
  readonly epoch?: number;
  readonly durable?: number;
  readonly address?: string;
  readonly seen?: readonly { readonly process?: string; readonly durable?: number }[];
  readonly messages?: readonly {
    readonly kind?: string;
    readonly attempt?: number;
    readonly process?: string;
    readonly body?: {
      readonly kind?: string;
      readonly number?: number;
      readonly after?: string | number;
      readonly keys?: unknown;
    };
  }[];
}

function frameIdentity(data: unknown): string {
  const { from, to, epoch, durable, address, seen = [], messages = [] } = (data ?? {}) as FrameData;
  const parts = messages.map(({ kind, attempt, process, body }) => {
    // One request can have several responses of the same kind, which differ in their pagination cursor.
    return `${kind} ${attempt} ${process} ${body?.kind} ${body?.number} ${body?.after}`;
  });
  const sightings = seen.map((sighting) => `${sighting.process} ${sighting.durable}`);
  return [from?.process, to, epoch, durable, address, ...sightings, ...parts].join("|");
}

/** The node that a frame goes to, by its address. */
function destinationNode(data: unknown): string {
  return ((data ?? {}) as FrameData).address?.replace(/^sim:\/\//, "") ?? "";
}

/** Whether a frame has a message for several keys that include this one. An event's text does not list them. */
function carriesKey({ kind, data }: TraceRecord, key: string): boolean {
  if (groupOf[kind] !== "frames") return false;
  const { messages = [] } = (data ?? {}) as FrameData;
  return messages.some(({ body }) => Array.isArray(body?.keys) && body.keys.includes(key));
}

function eventMentions({ detail, data }: TraceRecord, text: string): boolean {
  if (detail.includes(text)) return true;
  const { address, from } = (data ?? {}) as FrameData & { readonly from?: { readonly node?: string } };
  return address?.endsWith(`/${text}`) === true || from?.node === text;
}
