import type {
  BallotView,
  ConfigurationView,
  FeedEntry,
  FrameView,
  MessageView,
  NodeView,
  OperationView,
  RecordView,
} from "@quorate/simulator/stage";
import { pluralize } from "../ui/labels.ts";

/** The UI strings of the cluster page. */
export const labels = {
  title: "Cluster",
  stage: "Cluster diagram",
  stageHelp:
    "Nodes and the frames in flight between them. Press Tab to move to a node or frame, and Enter to select it.",
  loading: "Starting the cluster…",
  time: "Time",
  run: "Run",
  pause: "Pause",
  step: "Step",
  stepBack: "Back",
  nextArrival: "Next arrival",
  untilQuiet: "Until idle",
  toStart: "To the start",
  timeline: "Timeline",
  speed: "Speed",

  place: (step: number, last: number, ms: number): string => `step ${step} of ${last} · ${ms} ms`,
  hold: "Hold frames",
  holdHint: "Frames wait until you deliver them",
  node: "Node",
  noNode: "Select a node in the diagram or from this list.",
  selectNode: "Show node",
  kill: "Kill",
  start: "Start",
  startWiped: "Start with an empty disk",
  pauseNode: "Pause",
  resumeNode: "Resume",
  removeNode: "Remove",
  replaceNode: "Replace",
  store: "Store",
  adopted: "Adopted",
  nothing: "none",
  pending: "Pending",
  pendingText: (batches: number, operations: number): string =>
    `${pluralize(batches, "batch", "batches")} waiting for disk sync, ${pluralize(operations, "operation")}`,
  registers: "Registers on disk",
  record: "Transaction record",
  noRegisters: "No registers on disk.",
  key: "Key",
  value: "Value",
  promised: "Promised",
  accepted: "Accepted",
  deleted: "deleted",
  chosen: "chosen",
  configurationKey: "configuration",
  ask: "Request",
  through: "Via node",
  operation: "Operation",

  askNow: "Send",
  asked: "Client results",
  nothingAsked: "No requests yet.",
  messages: "Frames in flight",
  noMessages: "No frame is in flight.",
  moreMessages: (more: number): string => `and ${more} more`,
  deliver: "Deliver",
  lose: "Drop",
  duplicate: "Duplicate",
  deliverNext: "Deliver the oldest",
  members: "Membership",
  add: "Add a node",
  abort: "Abort the change",
  askedNode: (name: string): string => `Sends the request to ${name}`,
  keysCopied: (done: number, total: number): string => `${done} of ${total} keys copied`,
  copying: "Keys copied",
  walls: "Partitions",
  drawWall: "Draw a partition",
  drawingWall: "Drag a line across the diagram to separate the nodes on either side. Press Escape to cancel.",
  wallBy: "Nodes to isolate",
  oneWay: "One-way: these nodes still receive frames",
  buildWall: "Create partition",
  noWalls: "No partitions.",
  heal: "Heal",
  healAll: "Heal all",
  oneSidedPartition: "The line must have nodes on both sides.",
  events: "Events",
  noEvents: "No events yet.",
  rules: "R1, R2, …: protocol rules",
  diagram: "Space-time",
  branches: "Earlier branches",
  branch: (index: number, last: number): string => `Branch ${index}, ${last} steps`,
  fresh: "New cluster",
  nodes: "Nodes",
  seed: "Seed",
  birth: "Bootstrap",
  births: { form: "one node, then joins", "form-with": "static member list" },
  begin: "Create",
  violation: (invariant: string, rule: string): string => `Invariant violated: ${invariant} (${rule})`,
  cannot: (why: string): string => `Cannot do that: ${why}.`,
  badLink: (why: string): string => `Cannot open the link: ${why}. Showing a new cluster instead.`,
  full: "This run has reached its maximum length. Create a new cluster, or step back.",
  quorum: (members: number): string => `quorum ${Math.floor(members / 2) + 1} of ${members}`,
  keys: "Keys",
  close: "Close",
  keySheet: "Keyboard shortcuts",
  lesson: {
    panel: "Lesson",
    production: "This lesson runs the production replica",
    progress: (done: number, steps: number): string => `${done} of ${steps} steps done`,
    reached: "Goal reached",
    skip: "Skip the animation",
    next: "Next lesson",
    again: "Start again",
    explore: "Open in cluster mode",
    playing: "A step is running.",
    atStart: "This is the first step.",
    disks: "State of each node",
    role: "Role",
    epoch: "Epoch",
    reservedFor: "Reserved for",
    waits: (node: string): string => `${node} waits`,
    valueOf: (key: string): string => `Stored ${key}`,
  },
} as const;

/** The validation message for a key or value; undefined if it is valid. */
export function validateText(field: string, text: string): string | undefined {
  const invalidCharacter = /[^ -~]/u.exec(text)?.[0];
  if (invalidCharacter === undefined) return undefined;
  return `${field}: only printable ASCII characters are allowed, got “${invalidCharacter}”.`;
}

/** Abbreviates a ballot as `epoch.counter node`. */
export function formatBallot({ epoch, counter, by }: BallotView): string {
  return `${epoch}.${counter}${by === "" ? "" : ` ${by}`}`;
}

/** Formats a key for display. */
export function formatKey(key: string): string {
  return key.startsWith("\u0000") ? labels.configurationKey : key;
}

/** Formats a configuration as one line of the legend. */
export function formatConfiguration({ epoch, kind, members, old, roles, oldRoles }: ConfigurationView): string {
  if (kind === "stable") return `epoch ${epoch}, stable: ${formatMemberSet(members, roles)}`;
  return `epoch ${epoch}, joint: ${formatMemberSet(old, oldRoles)} and ${formatMemberSet(members, roles)}`;
}

function formatMemberSet(names: readonly string[], roles: ConfigurationView["roles"]): string {
  return names.map((name) => (roles?.[name] === undefined ? name : `${name} (${roles[name]})`)).join(" ");
}

/** Describes a node's status, for its label and for screen readers. */
export function describeNode({ name, stage, isPaused, isStranger, adopted, records }: NodeView): string {
  const state = isPaused ? "paused" : formatStage(stage);
  const epoch = adopted === undefined ? "" : `, epoch ${adopted.epoch}`;
  const stored = records === undefined ? "" : `, ${summarizeRecords(records)}`;
  return `${name}: ${state}${epoch}${stored}${isStranger ? ", lost its data and must be replaced" : ""}`;
}

/** Summarizes a node's transaction records in a few words. */
export function summarizeRecords(records: readonly RecordView[]): string {
  const [first] = records;
  return first !== undefined && records.length === 1
    ? `record: ${stateOf(first)}`
    : pluralize(records.length, "record");
}

/** Describes a transaction record: its state, its keys and, until it is committed, their old values. */
export function describeRecord(record: RecordView): string {
  const { keys, previous, isCommitted } = record;
  const parts = isCommitted ? keys : keys.map((key, index) => `${key} was ${previous[index] ?? "absent"}`);
  return `${stateOf(record)}: ${parts.join(", ")}`;
}

function stateOf({ isCommitted }: RecordView): string {
  return isCommitted ? "committed" : "accepted";
}

/** The display name of a node's stage. */
export function formatStage(stage: NodeView["stage"]): string {
  return stage === "opening" ? "starting" : stage;
}

/** Describes one message of a frame: its request or response type, keys and ballot. */
export function describeMessage({ what, key, keys, ballot, why, isAnswer, isRelease }: MessageView): string {
  const names = (keys ?? (key === undefined ? [] : [key])).map(formatKey).join(", ");
  const parts = [
    isRelease && "release",
    why === undefined ? what : `${what} as ${why}`,
    names,
    ballot && formatBallot(ballot),
  ];
  return `${isAnswer ? "↩ " : ""}${parts.filter(Boolean).join(" ")}`;
}

/** The message that stands for a frame: the first, unless that is a ticket notice which accompanies another. */
function mainMessageOf(messages: readonly MessageView[]): MessageView | undefined {
  return messages.find(({ what }) => what !== "ticket") ?? messages[0];
}

/** Describes a frame in one line. */
export function describeFrame({ messages, isCopy }: Pick<FrameView, "messages" | "isCopy">): string {
  const main = mainMessageOf(messages);
  const more = messages.length > 1 ? ` and ${messages.length - 1} more` : "";
  return `${isCopy ? "copy of " : ""}${main === undefined ? "an empty frame" : describeMessage(main)}${more}`;
}

/** For each category of frame, the letter drawn on it and its name in the legend. */
export const frameStyles = {
  prepare: { letter: "P", name: "prepare" },
  accept: { letter: "A", name: "accept" },
  commit: { letter: "C", name: "commit" },
  forget: { letter: "F", name: "forget" },
  ticket: { letter: "T", name: "ticket" },
  read: { letter: "R", name: "read" },
  answer: { letter: "✓", name: "response" },
  refusal: { letter: "✕", name: "refusal" },
  change: { letter: "M", name: "membership" },
} as const;

/** The category of a frame, which determines its colour and letter. */
export type FrameStyle = keyof typeof frameStyles;

/** The style of each request kind that is not part of a membership change. */
const requestStyles: Readonly<Record<string, FrameStyle>> = {
  prepare: "prepare",
  prepareAll: "prepare",
  accept: "accept",
  acceptAll: "accept",
  commit: "commit",
  forget: "forget",
  ticket: "ticket",
  read: "read",
  confirm: "read",
};

/** The style of a frame, determined by its main message. */
export function frameStyleOf({ messages }: Pick<FrameView, "messages">): FrameStyle {
  const main = mainMessageOf(messages);
  if (main === undefined) return "change";
  const { what, isAnswer } = main;
  if (isAnswer) return what === "refused" || what === "conflict" || what === "kept" ? "refusal" : "answer";
  return requestStyles[what] ?? "change";
}

/** Describes the outcome of an operation. */
export function describeOutcome({ state, answer }: OperationView): string {
  switch (state) {
    case "waiting":
      return "waiting for a quorum";
    case "applied":
      return answer;
    case "refused":
      return `refused: the current value is ${answer}`;
    case "not-applied":
      return `not applied: ${answer}`;
    case "unknown":
      return `outcome unknown: ${answer}`;
  }
}

/** Descriptions of the steps of a membership change, with the rules that order them. */
const changeSteps: Readonly<Record<string, string>> = {
  "reconfig-probe": "probes the new members (R10, R12)",
  "reconfig-decide-joint": "proposes the joint configuration to the old set (R9)",
  "reconfig-consult": "reads the chosen configuration",
  "reconfig-adopt-joint": "asks members to adopt the joint configuration (R3, R4)",
  "reconfig-list": "lists the keys on a majority of the old set (R5)",
  "reconfig-copy": "copies the keys to the new set (R6, R7)",
  "reconfig-decide-stable": "proposes the new configuration to the old set (R9, R10)",
  "reconfig-install": "writes the decision to a majority of the new set (R10)",
  "reconfig-adopt-stable": "activates the new configuration (R3, R11)",
  "reconfig-retire": "tells removed members to stop (R11)",
  "reconfig-done": "finished the change",
  "reconfig-decide-abort": "proposes a rollback to the old set (R10)",
  "reconfig-adopt-abort": "reactivates the old set (R3)",
};

/** Lists the contents of a synced batch, with readable names for its metadata records. */
function describeBatch(detail: string): string {
  return detail
    .split(" ")
    .map((name) => name.replace(/^link\/0+/, "configuration of epoch ").replace(/^txn\/[^=]+$/, "transaction record"))
    .join(", ");
}

/** Describes an event in one sentence. */
export function describeEvent({ kind, where, detail }: FeedEntry): string {
  switch (kind) {
    case "durable":
      return `${where} synced to disk: ${describeBatch(detail)} (R18)`;
    case "adopted":
      return `${where} adopted ${detail} (R3, R4)`;
    case "retired":
      return `${where} is no longer a member: ${detail} (R12)`;
    case "change":
      return `${where} ${changeSteps[detail] ?? detail}`;
    case "settled":
      return `${where}: ${detail}`;
    case "conflict":
      return `${where}: ${detail} refused because of a higher promise or an older ticket`;
    case "call":
      return `${where} requests: ${detail}`;
    case "return":
      return `${where} received: ${detail}`;
    case "start":
      return `${where} starts`;
    case "crash":
      return `${where} crashed: ${detail}`;
    case "pause":
      return `${where} is paused`;
    case "resume":
      return `${where} resumes ${detail}`;
    case "ask-change":
      return `${where} receives a membership change request ${detail}`;
    case "change-ended":
      return `${where} membership change result: ${detail}`;
    case "ask-abort":
      return `${where} receives an abort request`;
    case "abort-failed":
      return `${where} cannot abort: ${detail}`;
    case "violation":
      return `Invariant violated: ${where}. ${detail}`;
    default:
      return `${where} ${kind} ${detail}`.trim();
  }
}
