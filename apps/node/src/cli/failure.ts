import type { MachineRefusal, QuorateError } from "@quorate/client";
import {
  messageOf,
  prefixDeletionAdvice,
  unknownOutcomeAdvice,
  unsafeRetryAdvice,
  withoutRetryAdvice,
} from "@quorate/primitives";
import type { BackupError } from "../backup/format/backup-error.ts";
import type { WriteOut } from "./arguments.ts";
import { isTlsErrorMessage, isQuorateError } from "../diagnostics/client-errors.ts";
import { ExitCode, exitCodeOf } from "../base/exit-code.ts";
import { formatDurationMs } from "@quorate/services/values";
import { escapeControls, writeJson } from "./output.ts";
import type { Shell, Sink } from "./shell.ts";

/** The context of a failed command, for its error message. */
export interface CommandContext {
  /** The full command name, for example `member add`. */
  readonly command: string;
  /** The target of the command, for example `key "a"`. Empty for the cluster as a whole. */
  readonly subject: string;
  readonly effect: "read" | "write";
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  /** Set if the command does not have `--idempotency-key`, which makes a retry safe. */
  readonly lacksSafeRetry?: boolean;
  /** The command that shows the state of the affected machine, for hints. */
  readonly stateCommand?: string | undefined;
}

/**
 * A failure as it is printed: the message, the command's target (`to`), advice for the user, and the codes for scripts.
 */
export interface Explanation {
  readonly exitCode: ExitCode;
  readonly reason: string;
  readonly outcome: string;
  readonly message: string;
  readonly to: string;
  readonly next: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** The state machine's own reason for rejecting a transition. */
  readonly refusal?: MachineRefusal;
}

type ErrorDetails = Pick<Explanation, "exitCode" | "reason" | "outcome" | "next" | "metadata">;

/** A failure for which the command chooses the exit code and the advice for the user. By default, nothing was applied. */
export class CommandError extends Error {
  override readonly name: string = "CommandError";
  readonly details: ErrorDetails;

  constructor(message: string, details: Pick<ErrorDetails, "exitCode" | "reason" | "next"> & Partial<ErrorDetails>) {
    super(message);
    this.details = { outcome: "not-applied", metadata: {}, ...details };
  }
}

/** Input that the CLI rejects before sending anything. The exit code is 3. */
export class InvalidInput extends CommandError {
  override readonly name = "InvalidInput";

  constructor(message: string, next: string) {
    super(message, { exitCode: ExitCode.invalidInput, reason: "INVALID_ARGUMENT", next });
  }
}

/** Runs `parse`, and reports its error as {@link InvalidInput}, after `problem`. */
export function parseInput<Value>(problem: string, next: string, parse: () => Value): Value {
  try {
    return parse();
  } catch (error) {
    throw new InvalidInput(`${problem}: ${messageOf(error)}`, next);
  }
}

const afterAbort = "a node that was to be added needs an empty directory, and --change-id a new ID";

const NEXT_BY_REASON: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: "correct the value and try again",
  CANCELLED: "run it again",
  VALUE_TOO_LARGE: "store a smaller value, or raise --max-value-bytes on every node",
  UNAUTHENTICATED:
    "authenticate with --token-file FILE or QUORATE_TOKEN; an administrator can create a token with `quorate token add`",
  PERMISSION_DENIED:
    "run `quorate whoami` to see your permissions; an administrator can grant you a role that allows this",
  NO_ADMINISTRATOR: "at least one user must have the admin role and a way to authenticate; see `quorate user list`",
  NAME_EXISTS: "choose another name, or modify the existing user or role",
  NAME_NOT_FOUND: "check the name with `quorate user list`, `quorate role list` or `quorate token list`",
  UNKNOWN_MACHINE:
    "start the nodes with `--machines FILE`, or run `quorate machines reload` or `deploy` if the file has changed; `quorate machines status` lists each node's machines",
  TRANSITION_FAILED:
    "see the node's log for the stack trace; if the failure persists, fix the machine's code and run `quorate machines reload` or `deploy`",
  INSTANCE_DELETED: "omit --match to accept any final result; a transition leaves one only if it returns keepResultMs",
  UNKNOWN_TRANSITION: "use a transition that the machine defines",
  REVISION_MISMATCH: "read the key again, and retry with its current revision",
  LEASE_NOT_FOUND: "create a new lease with `quorate lease grant`",
  LOCKED: "retry later, or wait for the lock with a longer --timeout",
  KEY_EXISTS: "to overwrite the key, omit --if-absent or use --if-revision",
  STALE_EPOCH: "the membership has just changed; retry",
  EPOCH_MISMATCH: "run `quorate member list`, and retry with the epoch that it shows",
  CLUSTER_ID_MISMATCH: "check --endpoints and --cluster-id; a restored cluster has a new id",
  MEMBER_EXISTS: "choose another name, or use `quorate member replace`",
  MEMBER_NOT_FOUND: "run `quorate member list` to see the member names",
  MEMBER_UNREACHABLE:
    "start the named node and check that the members can reach its URL; a new node needs --wait-to-join and an empty --data-dir",
  UNIMPLEMENTED: "check that the endpoint is a quorate node, and that it runs the release of this command",
  MEMBER_OUTDATED: "upgrade the named nodes to the release that the others run, then retry",
  LAST_MEMBER: "a cluster must have at least one member; add another one first",
  UNSAFE_RECONFIG:
    "first repair the named links or disks, or restart, remove or replace those members; `quorate doctor` lists the problems",
  RANGE_CHANGED: "run the command again, or pass --no-snapshot if the keys need not show one point in time",
  RECONFIG_IN_PROGRESS:
    "wait for the current membership change (`quorate reconfig status`) or abort it (`quorate reconfig abort`)",
  RECONFIG_ABORTED: `check the named member, link or disk, then retry; ${afterAbort}`,
  NO_QUORUM: "restore a majority of the members; `quorate doctor` shows which are down, and how to recover",
  NOT_READY: "wait until the node is ready, or use another endpoint",
  DRAINING: "the node is shutting down; use another endpoint",
  OVERLOADED: "retry later, with fewer concurrent requests",
  NOSPACE: "delete keys or free up disk space on the members; writes then resume automatically",
  NOT_A_MEMBER: "use the endpoint of a current member; see `quorate member list`",
  STORE_MISMATCH:
    "check the name and the URL; start a new member with that name, --wait-to-join and an empty --data-dir; " +
    "replace a member that lost its data with `quorate member replace NAME NAME --peer-urls URL`",
  CORRUPT: "replace the corrupt member with `quorate member replace OLD NEW --peer-urls URL`",
};

/** The advice that is printed if the members could not take a backup. */
export const backupAdvice: string =
  "a backup needs a majority of the members, counting a witness, and no membership change in progress; " +
  "check with `quorate doctor`, then retry. If the majority is permanently lost, `quorate export FILE` saves the keys " +
  "while a voter still serves, and `quorate rescue DIR --unsafe --out FILE` saves all data of a stopped node";

/** Appears in a node's message for an automatic abort, but not for one requested by a user or another coordinator. */
const AUTOMATIC_ABORT = "aborted because";

/** Appears in the client's message if the outcome of a write with an idempotency key is unknown. */
const SAME_KEY_ADVICE = "a retry is safe only with the same idempotency key";

/** Exit codes of backup errors. All other reasons count as invalid input. */
const EXIT_OF_BACKUPS: Readonly<Partial<Record<BackupError["reason"], ExitCode>>> = {
  FILE_EXISTS: ExitCode.preconditionFailed,
  INTERRUPTED: ExitCode.error,
  NOSPACE: ExitCode.error,
  NOT_SYNCED: ExitCode.error,
};

/** Checks the name instead of using `instanceof`, because the backup code is loaded lazily. */
function isBackupError(error: unknown): error is BackupError {
  return error instanceof Error && error.name === "BackupError";
}

/** Converts any error thrown by a command to its printable form. */
export function explainError(error: unknown, context: CommandContext): Explanation {
  const to = [context.subject, context.endpoints.join(", ")].filter((part) => part !== "").join(", via ");
  if (error instanceof CommandError) {
    const { exitCode, reason, outcome, next, metadata } = error.details;
    return { exitCode, reason, outcome, message: error.message, to, next, metadata };
  }
  if (isBackupError(error)) {
    const { reason, message, next } = error;
    const exitCode = EXIT_OF_BACKUPS[reason] ?? ExitCode.invalidInput;
    const outcome = reason === "NOT_SYNCED" ? "unknown" : "not-applied";
    return { exitCode, reason, outcome, message, to, next, metadata: {} };
  }
  if (isQuorateError(error)) {
    const exitCode = exitCodeOf(error, context.effect);
    const { reason, outcome, message, metadata, refusal } = error;
    const next = suggestNextStep(error, exitCode, context);
    const fitted = context.lacksSafeRetry === true ? withoutRetryAdvice(message) : message;
    const withoutAdvice = fitted.replace(`; ${next}`, "").replace(`: ${next}`, "");
    const explanation = { exitCode, reason, outcome, message: withoutAdvice, to, next, metadata };
    return refusal === undefined ? explanation : { ...explanation, refusal };
  }
  const next = "this is a bug; please report it with the command that you ran";
  const message = messageOf(error);
  return { exitCode: ExitCode.error, reason: "INTERNAL", outcome: "unknown", message, to, next, metadata: {} };
}

/** Prints the error of a command and sets the exit code. */
export function reportFailure(
  shell: Shell,
  writeOut: WriteOut | undefined,
  error: unknown,
  context: CommandContext,
): void {
  const failure = explainError(error, context);
  writeFailure(shell.stderr, writeOut, context.command, failure);
  shell.exitCode = failure.exitCode;
}

/** Prints a failure as three lines of text, or as one JSON object. */
function writeFailure(sink: Sink, writeOut: WriteOut | undefined, command: string, failure: Explanation): void {
  if (writeOut === "json") return writeJson(sink, { error: failure });
  const facts = Object.entries(failure.metadata).map(([name, value]) => `${name}: ${value}`);
  const target = facts.length === 0 ? failure.to : `${failure.to} (${facts.join(", ")})`;
  const codes = `[${failure.reason}, outcome: ${failure.outcome}]`;
  const lines = [`quorate ${command}: ${failure.message} ${codes}`, `  target: ${target}`, `  next: ${failure.next}`];
  sink.write(lines.map((line) => `${escapeControls(line.replaceAll(/\s*\n\s*/g, " "))}\n`).join(""));
}

/** Returns advice for the user after a connection failure with this message. */
export function connectionHint(message: string): string {
  return isTlsErrorMessage(message)
    ? "fix the TLS setting named in the message; see `quorate cert --help` to create certificates"
    : "check --endpoints (or QUORATE_ENDPOINTS) and that a node is running there; see `quorate start --help`";
}

/** Returns advice if a membership change was refused because of a node's TLS settings, state machines or disk. */
function suggestForNewNode(reason: string, message: string, context: CommandContext): string | undefined {
  if (reason === "UNSAFE_RECONFIG" && message.includes("data unencrypted"))
    return "restart the new node with --cert-file, --key-file, --trusted-ca-file and https:// URLs, or pass --allow-degraded if this is intended";
  if (reason === "MEMBER_UNREACHABLE" && context.command.startsWith("member") && isTlsErrorMessage(message))
    return "start the new node with https:// URLs and a certificate from the members' CA, and let it trust that CA; see `quorate cert --help`";
  if (reason === "UNSAFE_RECONFIG" && message.includes("no voter would run"))
    return "restart the new node with those flags, or pass --allow-degraded if this is intended";
  if (reason === "UNSAFE_RECONFIG" && / is full;/.test(message))
    return "free up disk space on the named node, then retry";
  return undefined;
}

function suggestNextStep(
  { reason, message, refusal, metadata }: QuorateError,
  exitCode: ExitCode,
  context: CommandContext,
): string {
  const known = Object.hasOwn(NEXT_BY_REASON, reason) ? NEXT_BY_REASON[reason] : undefined;
  if (exitCode === ExitCode.outcomeUnknown) {
    const given = [SAME_KEY_ADVICE, prefixDeletionAdvice].find((advice) => message.includes(advice));
    if (given !== undefined) return given;
    return /^(member|reconfig)/.test(context.command)
      ? "the change may still complete; check `quorate reconfig status` and `quorate member list` before you retry; if it makes no progress, `quorate doctor` names the cause"
      : context.lacksSafeRetry === true
        ? unsafeRetryAdvice
        : unknownOutcomeAdvice;
  }
  if ("paused" in metadata) return "run `quorate instances resume MACHINE ID`, then retry";
  if (metadata["cause"] === "contention")
    return "nothing was changed; retry, or use these keys from fewer callers at once";
  // The cluster's own authentication is disabled at an etcd peer URL, so `quorate token add` is refused there too.
  if (reason === "UNAUTHENTICATED" && message.includes("a member's token"))
    return "repeat the command with that --token-file on a member's host, as the user that runs the member; etcd's users and passwords do not apply at a peer URL";
  if (reason === "EPOCH_MISMATCH" && context.command === "reconfig abort") {
    return "there is no membership change to abort; `quorate member list` shows the current members";
  }
  if (reason === "INVALID_ARGUMENT" && /^autopilot (pause|resume)/.test(context.command)) {
    return "nothing was changed; `quorate autopilot status` shows whether autopilot is on";
  }
  if (reason === "UNKNOWN_MACHINE" && context.command.startsWith("failures")) {
    return "check the name; `quorate failures list` shows the failures of all state machines";
  }
  if (context.command.startsWith("instances") && /^(KEY_NOT_FOUND|NAME_NOT_FOUND|REVISION_MISMATCH)$/.test(reason)) {
    return `nothing was changed; \`quorate ${context.stateCommand}\` shows the status, revision and effects of the instance`;
  }
  if (reason === "RECONFIG_ABORTED" && !message.includes(AUTOMATIC_ABORT)) {
    return `\`quorate member list\` shows the current members; repeat the change if you still need it; ${afterAbort}`;
  }
  if (context.command === "backup save" && (reason === "NO_QUORUM" || reason === "MEMBER_UNREACHABLE")) {
    return backupAdvice;
  }
  const forNewNode = suggestForNewNode(reason, message, context);
  if (forNewNode !== undefined) return forNewNode;
  if (reason === "INVALID_ARGUMENT" && message.includes("--never-promote")) {
    return "choose another standby; `quorate member list` shows them";
  }
  if (reason === "MEMBER_UNREACHABLE" && context.command === "upgrade") {
    return "an upgrade needs every member; `quorate doctor` shows which are down, and how to recover";
  }
  if (reason === "OVERLOADED" && /give the nodes? more memory/.test(message)) {
    return "free memory as the message describes, or raise the memory limit and restart the node";
  }
  if (reason === "OVERLOADED" && message.includes("already has the maximum")) {
    return "stay below that limit as the message describes, then retry";
  }
  if (reason === "REJECTED_BY_TRANSITION") return suggestAfterRejection(refusal?.code, context);
  if (reason === "VALUE_TOO_LARGE" && context.effect === "read") return "read fewer keys at a time";
  if (known !== undefined) return known;
  switch (exitCode) {
    case ExitCode.cannotConnect:
      return connectionHint(message);
    case ExitCode.timedOut:
      if (context.timeoutMs === Number.POSITIVE_INFINITY) return "nothing was changed; retry";
      return `nothing was changed; retry, or set --timeout to more than ${formatDurationMs(context.timeoutMs)}`;
    case ExitCode.invalidInput:
      return "correct the value and try again";
    default:
      return "check the node's log, then retry";
  }
}

function suggestAfterRejection(
  code: string | undefined,
  { stateCommand = "state MACHINE ID" }: CommandContext,
): string {
  if (code !== "INSTANCE_FINISHED") {
    return `the state machine rejected the transition and is unchanged; \`quorate ${stateCommand}\` shows its state`;
  }
  const [waitCommand, deleteCommand] = ["wait", "state --delete"].map((words) => stateCommand.replace(/^state/, words));
  return `\`quorate ${waitCommand}\` shows the final result; \`quorate ${deleteCommand}\` discards it, so that the ID can be used again`;
}
