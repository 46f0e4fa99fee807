import { BackupError, type BackupReason } from "../../apps/node/src/backup/format/backup-error.ts";
import { ExitCode, exitCodeOf } from "../../apps/node/src/base/exit-code.ts";
import { explainError } from "../../apps/node/src/cli/failure.ts";
import { type ErrorReason, wireStatus } from "../../packages/services/src/store/base/error.ts";
import { statusName } from "../../packages/client/src/status.ts";
import { code, renderPage, renderTable } from "./markdown.ts";
import { backupReasons, clientReasons, httpReasons, libraryReasons, nodeReasons, storeReasons } from "./reasons.ts";

const exitCodes: Readonly<Record<keyof typeof ExitCode, string>> = {
  ok: "Success",
  error: "An error that has no other code",
  cannotConnect: "Could not connect",
  invalidInput: "Invalid input, or authentication or authorization failed",
  preconditionFailed: "A precondition failed, or the key does not exist",
  notHealthy: "The cluster or node is unhealthy. `endpoint health` reports a lagging member as `CATCHING_UP`",
  outcomeUnknown: "The outcome of a write is unknown, regardless of the reason",
  timedOut: "Timed out, and nothing was applied",
  usage: 'Usage error (reason `USAGE`): an unknown flag, conflicting flags, or an empty value other than `--prefix ""`',
};

function exitCodeOfWrite(reason: string, status = 0): string {
  const outcome = reason === "OUTCOME_UNKNOWN" ? "unknown" : "not-applied";
  return String(exitCodeOf({ reason, outcome, code: status }, "write"));
}

function remedyRow([reason, remedy]: readonly [string, string]): readonly string[] {
  return [code(reason), remedy];
}

function nodeErrorRow([reason, remedy]: readonly [string, string]): readonly string[] {
  const { code: status, http } = wireStatus[reason as ErrorReason];
  return [code(reason), statusName(status), String(http), exitCodeOfWrite(reason, status), remedy];
}

function backupErrorRow([reason, remedy]: readonly [string, string]): readonly string[] {
  const error = new BackupError(reason as BackupReason, "", "");
  const { exitCode } = explainError(error, {
    command: "backup",
    subject: "",
    effect: "read",
    endpoints: [],
    timeoutMs: 0,
  });
  return [code(reason), String(exitCode), remedy];
}

/** The reference of error reasons. Status and exit codes come from the tables that the node and the CLI use. */
export function renderErrorsPage(): string {
  const remedy = "Cause or remedy";
  return renderPage([
    "# Errors",
    "## Outcomes",
    `Every error has a stable \`reason\` and an \`outcome\`: \`not-applied\`, \`applied\` or \`unknown\`. After \`unknown\`, the write may have been applied, or may be applied later.
A read cannot rule out the second case. A retry is safe only in these cases:

- The first attempt carried an [idempotency key](../guides/idempotency.md), and the retry carries the same one within ten minutes.
- Both attempts expect the same revision of a key that they write. If the retry reports a mismatch, the first attempt may have succeeded.
- The call grants, renews or revokes a lease, releases a lock, or reports the result of an effect.
- Applying the write twice is harmless, even after later writes.

A transaction function takes no idempotency key, and reads new revisions each time. To make it safe to repeat, have it write a key named after the request, and do nothing if that key exists.`,
    "## Reasons",
    "The outcome is `not-applied` unless the error states otherwise.",
    renderTable(["Reason", "gRPC status", "HTTP", "Exit code", remedy], Object.entries(nodeReasons).map(nodeErrorRow)),
    "## REST errors",
    renderTable(["Reason", remedy], Object.entries(httpReasons).map(remedyRow)),
    "## Store errors",
    "`quorate start` and `open()` report these reasons.",
    renderTable(["Reason", remedy], Object.entries(storeReasons).map(remedyRow)),
    "## Client errors",
    `In TypeScript, errors are instances of \`QuorateError\`; \`instanceof\` works across copies of the package.
An unknown option fails the call with \`INVALID_ARGUMENT\`, and the message names the nearest valid one.`,
    renderTable(
      ["Reason", "Exit code", remedy],
      [
        ...Object.entries(clientReasons).map(([reason, text]) => [code(reason), exitCodeOfWrite(reason), text]),
        ...Object.entries(libraryReasons).map(([reason, text]) => [code(reason), "", text]),
      ],
    ),
    "## Backup errors",
    renderTable(["Reason", "Exit code", remedy], Object.entries(backupReasons).map(backupErrorRow)),
    "## Exit codes",
    renderTable(
      ["Exit code", "Meaning"],
      Object.entries(ExitCode).map(([name, value]) => [String(value), exitCodes[name as keyof typeof ExitCode]]),
    ),
  ]);
}
