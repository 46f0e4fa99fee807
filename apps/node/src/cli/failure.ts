import type { MachineRefusal, QuorateError } from "@quorate/client";
import type { BackupError } from "../backup/format/problem.ts";
import type { WriteOut } from "./arguments.ts";
import { isAboutTls, isQuorateError } from "../diagnostics/client-errors.ts";
import { ExitCode, exitCodeOf } from "../base/exit-code.ts";
import { formatDurationMs } from "@quorate/services/base/units";
import { writeJson } from "./output.ts";
import type { Sink } from "./shell.ts";

/** What was being attempted, for the words of an error. */
export interface Attempt {
  /** The verb as typed, for example `member add`. */
  readonly verb: string;
  /** What the verb acts on, for example `key "a"`; empty for the cluster as a whole. */
  readonly subject: string;
  readonly effect: "read" | "write";
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  /** The verb that shows the state of the machine this one acts on. */
  readonly look?: string | undefined;
}

/** A failure in words: what happened, to whom, what to do next, and the codes a program needs. */
export interface Explanation {
  readonly exitCode: ExitCode;
  readonly reason: string;
  readonly outcome: string;
  readonly message: string;
  readonly to: string;
  readonly next: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** A machine's own, as JSON. */
  readonly refusal?: MachineRefusal;
}

/** Input that this command line refuses by itself, with exit code 3. Nothing was sent. */
export class InvalidInput extends Error {
  readonly next: string;

  constructor(message: string, next: string) {
    super(message);
    this.name = "InvalidInput";
    this.next = next;
  }
}

type ErrorDetails = Pick<Explanation, "exitCode" | "reason" | "outcome" | "next" | "metadata">;

/** A failure for which the command chooses the exit code and the next step. */
export class CommandError extends Error {
  override readonly name = "CommandError";
  readonly details: ErrorDetails;

  constructor(message: string, details: ErrorDetails) {
    super(message);
    this.details = details;
  }
}

const NEXT_BY_REASON: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: "correct the value and try again",
  VALUE_TOO_LARGE: "store a smaller value, or raise --max-value-bytes on every node",
  UNAUTHENTICATED:
    "say who you are with --token-file FILE, or QUORATE_TOKEN; an administrator makes tokens: `quorate token add`",
  PERMISSION_DENIED: "`quorate whoami` shows what you may do; an administrator can give you a role that allows it",
  NO_ADMINISTRATOR: "`quorate user list` shows who has the role admin, and a token",
  NAME_EXISTS: "choose another name, or change what is there",
  NAME_NOT_FOUND: "`quorate user list`, `quorate role list` and `quorate token list` show what there is",
  UNKNOWN_MACHINE: "start the nodes with `--machines FILE`; `quorate endpoint status -w json` lists what each one has",
  TRANSITION_FAILED:
    "the log of a node says where it failed; if it fails again, correct the machine's code and restart the nodes with it",
  UNKNOWN_TRANSITION: "use one of the transitions the machine defines",
  REVISION_MISMATCH: "read the key again and decide anew",
  LEASE_NOT_FOUND: "begin another one: `quorate lease grant`",
  LOCKED: "try again, or wait longer with --timeout",
  KEY_EXISTS: "read the key, or write it with --if-revision",
  STALE_EPOCH: "try again; the set of members has just changed",
  EPOCH_MISMATCH: "look at `quorate member list`, then repeat with the epoch it shows",
  CLUSTER_ID_MISMATCH: "check --endpoints: they lead to different clusters",
  MEMBER_EXISTS: "choose another name, or use `quorate member replace`",
  MEMBER_NOT_FOUND: "`quorate member list` shows the names",
  MEMBER_UNREACHABLE: "check that the node is started and that the others reach its URL",
  UNIMPLEMENTED: "this node runs an older release; start a newer one there, or use another endpoint",
  MEMBER_OUTDATED: "start the nodes that are named with the release of the others, then try again",
  LAST_MEMBER: "a cluster keeps one member; add another first",
  UNSAFE_RECONFIG: "bring back, remove or replace who is down first (`quorate endpoint health`)",
  RANGE_CHANGED: "try again when less is written there, or list without --snapshot",
  RECONFIG_IN_PROGRESS: "wait for it (`quorate reconfig status`) or stop it (`quorate reconfig abort`)",
  RECONFIG_ABORTED: "find out why the member that is named did not answer, then try again",
  NO_QUORUM: "bring a majority of the members back; `quorate endpoint health` shows who is down",
  NOT_READY: "wait until the node is ready, or use another endpoint",
  DRAINING: "the node is stopping; use another endpoint",
  OVERLOADED: "try again in a moment, with less at once",
  NOSPACE: "delete keys, or make room on the disks of the members; they take data again by themselves",
  NOT_A_MEMBER: "use the endpoint of a member; `quorate member list` shows them",
  STORE_MISMATCH:
    "check the name and the URL; a newcomer is started with that name, --standby and an empty --data-dir, " +
    "and a member that lost its store is replaced: `quorate member replace NAME NAME --peer-urls URL`",
  CORRUPT: "replace the member that reports it: `quorate member replace OLD NEW --peer-urls URL`",
};

/** How a node words the abort that nobody asked for; every other one was asked for, or another coordinator's. */
const AUTOMATIC_ABORT = "aborted because";

/** What was done for want of a backup that is any good, or of a place for one. */
const EXIT_OF_BACKUPS: Readonly<Partial<Record<BackupError["reason"], ExitCode>>> = {
  FILE_EXISTS: ExitCode.preconditionFailed,
  INTERRUPTED: ExitCode.error,
  NOSPACE: ExitCode.error,
};

/** Told by its name, too. */
function isBackupError(error: unknown): error is BackupError {
  return error instanceof Error && error.name === "BackupError";
}

/** Puts any error thrown by a verb into words. */
export function explain(error: unknown, attempt: Attempt): Explanation {
  const through = attempt.endpoints.length === 0 ? [] : [`through ${attempt.endpoints.join(", ")}`];
  const to = [...(attempt.subject === "" ? [] : [attempt.subject]), ...through].join(", ");
  if (error instanceof CommandError) return { ...error.details, message: error.message, to };
  if (isBackupError(error)) {
    const { reason, message, next } = error;
    const exitCode = EXIT_OF_BACKUPS[reason] ?? ExitCode.invalidInput;
    return { exitCode, reason, outcome: "not-applied", message, to, next, metadata: {} };
  }
  if (isQuorateError(error)) {
    const exitCode = exitCodeOf(error, attempt.effect);
    const { reason, outcome, message, metadata, refusal } = error;
    const explanation = { exitCode, reason, outcome, message, to, next: nextStep(error, exitCode, attempt), metadata };
    return refusal === undefined ? explanation : { ...explanation, refusal };
  }
  const invalid = error instanceof InvalidInput;
  return {
    exitCode: invalid ? ExitCode.invalidInput : ExitCode.error,
    reason: invalid ? "INVALID_ARGUMENT" : "INTERNAL",
    outcome: invalid ? "not-applied" : "unknown",
    message: error instanceof Error ? error.message : String(error),
    to,
    next: invalid ? error.next : "this should not happen; please report it with the command",
    metadata: {},
  };
}

/** Writes an explanation: three lines for people, one object for programs. */
export function writeFailure(sink: Sink, writeOut: WriteOut | undefined, verb: string, failure: Explanation): void {
  if (writeOut === "json") return writeJson(sink, { error: failure });
  const facts = Object.entries(failure.metadata).map(([name, value]) => `${name}: ${value}`);
  const whom = facts.length === 0 ? failure.to : `${failure.to} (${facts.join(", ")})`;
  const codes = `[${failure.reason}, outcome: ${failure.outcome}]`;
  const lines = [`quorate ${verb}: ${failure.message} ${codes}`, `  to:   ${whom}`, `  next: ${failure.next}`];
  sink.write(lines.map((line) => `${line.replaceAll(/\s*\n\s*/g, " ")}\n`).join(""));
}

/** What to do where no connection came about, by what is said of it. */
export function wayToConnect(message: string): string {
  return isAboutTls(message)
    ? "correct what the message names; `quorate cert --help` makes certificates"
    : "check --endpoints (or QUORATE_ENDPOINTS) and that a node listens there: `quorate start --help`";
}

function nextStep({ reason, message }: QuorateError, exitCode: ExitCode, attempt: Attempt): string {
  const known = Object.hasOwn(NEXT_BY_REASON, reason) ? NEXT_BY_REASON[reason] : undefined;
  if (exitCode === ExitCode.outcomeUnknown) {
    return /^(member|reconfig)/.test(attempt.verb)
      ? "it may still happen; look with `quorate reconfig status` and `quorate member list` before you repeat it"
      : "it may still take effect; read before you repeat it";
  }
  if (reason === "EPOCH_MISMATCH" && attempt.verb === "reconfig abort") {
    return "no change is in progress that can be aborted; `quorate member list` shows the members in force";
  }
  if (reason === "RECONFIG_ABORTED" && !message.includes(AUTOMATIC_ABORT)) {
    return "`quorate member list` shows the members in force; repeat the change if it is still wanted";
  }
  if (reason === "MEMBER_OUTDATED" && /^(txn|backup)/.test(attempt.verb)) {
    return "run `quorate upgrade` once every member has the newest release";
  }
  if (reason === "REJECTED_BY_TRANSITION") {
    return `the machine said no and nothing changed; \`quorate ${attempt.look ?? "state MACHINE ID"}\` shows its state`;
  }
  if (reason === "VALUE_TOO_LARGE" && attempt.effect === "read") return "ask for fewer keys at once";
  if (known !== undefined) return known;
  switch (exitCode) {
    case ExitCode.cannotConnect:
      return wayToConnect(message);
    case ExitCode.timedOut:
      if (attempt.timeoutMs === Number.POSITIVE_INFINITY) return "nothing was changed; try again";
      return `nothing was changed; try again, or allow more than ${formatDurationMs(attempt.timeoutMs)} with --timeout`;
    case ExitCode.invalidInput:
      return "correct the value and try again";
    default:
      return "look at the logs of the node, then try again";
  }
}
