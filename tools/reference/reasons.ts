import type { BackupReason } from "../../apps/node/src/backup/format/backup-error.ts";
import type { HttpError } from "../../apps/node/src/http/problem.ts";
import type { StoreErrorCode } from "../../packages/store-level/src/index.ts";
import type { ErrorReason } from "../../packages/services/src/store/base/error.ts";

// The cause or remedy of each error reason, as Markdown. The types make the compiler report a reason that is missing.

/** Reasons that a node returns on every interface. */
export const nodeReasons: Readonly<Record<ErrorReason, string>> = {
  NO_QUORUM:
    "No majority responds; see `endpoint status`. Check the [outcome](#outcomes) before you retry. With the metadata `cause: contention`, the call instead timed out behind others on the same keys",
  OUTCOME_UNKNOWN: "The write may have been applied, or may be applied later. See [when a retry is safe](#outcomes)",
  NOT_READY:
    "The node cannot serve the call: for example, it is starting, its disk hangs, or it has not loaded the deployed code. The client tries another",
  DRAINING: "The node is stopping. The client tries another",
  OVERLOADED:
    "Retry after the metadata `retryAfterMs`, or with less concurrency: see [Overload](limits.md#overload). At a [memory limit](../operations/sizing.md#memory-of-watches-and-waiting-calls), close watches, release locks or leases, or add memory",
  NOSPACE: "A majority of the disks is full. Delete keys or free space",
  KEY_EXISTS: "The key was expected to be absent",
  INSTANCE_DELETED: "The awaited instance was deleted without a final result, or its final state does not match",
  WAIT_TIMEOUT: "The state did not match before the `timeout` of a REST wait. Repeat the request to keep waiting",
  KEY_NOT_FOUND: "The key does not exist, or the instance has no stored state",
  REVISION_MISMATCH: "Another write came first. Read again and use the new revision",
  RANGE_CHANGED: "A list has lost its snapshot. Start it again",
  LEASE_NOT_FOUND: "The lease has expired, was revoked or never existed. Grant a new one",
  LOCKED:
    "Another client holds the lock, or is replacing the code. Retry, or wait longer. With the metadata `paused`: resume the instance first",
  INVALID_ARGUMENT: "The message names the invalid input",
  VALUE_TOO_LARGE: "A value, input or state, or the stored values of one request, exceed their [limit](limits.md)",
  UNAUTHENTICATED: "Send a valid token or client certificate",
  PERMISSION_DENIED: "`whoami` shows the user's permissions",
  NO_ADMINISTRATOR: "An administrator with credentials must exist before and after the change",
  NAME_EXISTS:
    "A user, role or standby has this name, or a pending alarm or effect has the name of a [retried failure](../guides/failures.md#retrying)",
  NAME_NOT_FOUND: "Check `user list`, `role list` or `token list`; for an effect, `state`",
  REJECTED_BY_TRANSITION: "The machine rejected the input; see `detail` and `refusal`",
  TRANSITION_FAILED: "The machine has a bug or exceeded its limits; see the node's log",
  UNKNOWN_MACHINE: "Deploy the machine, or start every node with the same `--machines`",
  UNKNOWN_TRANSITION: "The state machine on this node has no such transition",
  MACHINE_OUTDATED: "A newer machine version wrote this state. Update the node's file and reload it",
  NOT_A_MEMBER: "The node has left the cluster. Correct the endpoints",
  CLUSTER_ID_MISMATCH:
    "The node belongs to another cluster. Correct the endpoints, or connect a new client after a restore",
  STORE_MISMATCH: "The name belongs to another store, as after a wiped disk. Replace the member",
  MEMBER_EXISTS: "Check `member list`",
  MEMBER_NOT_FOUND: "Check `member list`",
  LAST_MEMBER: "The only member cannot be removed",
  MEMBER_UNREACHABLE: "The members cannot reach the new node at its peer URL",
  MEMBER_OUTDATED: "[Upgrade](../operations/upgrading.md) the named node or the format level",
  RECONFIG_IN_PROGRESS: "Another membership change is running. Check `reconfig status`",
  RECONFIG_ABORTED: "The change was rolled back. Check `reconfig status`, then retry",
  EPOCH_MISMATCH: "Another change or a backup came first. Check `member list`",
  UNSAFE_RECONFIG: "Repair the named member, link or disk, or pass `--allow-degraded`",
  CORRUPT: "The node's [store is damaged](../operations/troubleshooting.md#damaged-store)",
  INTERNAL: "A bug, with the outcome `unknown`. Search the log for the id in the message",
};

/** Reasons that only the REST API returns. */
export const httpReasons: Readonly<Record<Exclude<HttpError["reason"], ErrorReason>, string>> = {
  NOT_FOUND: "No route has this path",
  METHOD_NOT_ALLOWED: "The route does not accept this method; see the `Allow` header",
  HOST_NOT_ALLOWED: "The `Host` header is not a name of this node. Add it to `--allowed-hosts`",
  ORIGIN_NOT_ALLOWED: "A web page from another origin sent the request. Add the origin to `--cors`",
};

/** Reasons that the TypeScript client and the CLI produce without a response from a node. */
export const clientReasons: Readonly<Record<string, string>> = {
  UNREACHABLE: "No endpoint accepted a connection. Check the URLs and the TLS settings",
  DEADLINE: "The timeout expired. For a write, see [when a retry is safe](#outcomes)",
};

/** Reasons that only the TypeScript libraries produce. */
export const libraryReasons: Readonly<Record<string, string>> = {
  CANCELLED: "The caller's `AbortSignal` was aborted. For a write, see [when a retry is safe](#outcomes)",
  CLIENT_CLOSED: "The client or the embedded node was closed",
  UNIMPLEMENTED: "The node's release lacks this call. [Upgrade](../operations/upgrading.md) it",
  LEASE_LOST: "The lease could not be renewed in time. Stop the work that it protects",
  LOG_TRIMMED: "The requested log entries were trimmed. Resume at the position in `metadata.begin`",
  CANNOT_LISTEN: "`open()` could not bind its listen address",
  INVALID_MACHINES: "`open()` could not load a machine; the message names it",
};

/** Reasons of the subcommands that read or write backup files. */
export const backupReasons: Readonly<Record<BackupReason, string>> = {
  NOT_A_BACKUP: "The file is not a quorate backup",
  NEWER_FORMAT: "A newer release wrote the backup. Use that release",
  CUT_SHORT: "The file is truncated. Use another copy",
  DAMAGED: "The file is corrupt. Use another copy",
  PASSPHRASE_MISSING: "The backup is encrypted. Pass `--passphrase-file`",
  PASSPHRASE_WRONG: "The passphrase does not decrypt the backup",
  BACKUPS_APART: "The files or data directories do not belong together, or a differential backup lacks its full backup",
  FILE_EXISTS: "The output file exists. Choose another name, or pass `--overwrite`",
  INTERRUPTED: "A signal interrupted the command. An existing output file is unchanged",
  FILE_FAILED: "A file could not be read or written; the message gives the cause",
  NOT_SYNCED: "The file was written, but may not survive a crash. Check the disk, and write it again",
  NOSPACE: "The disk of the output file is full",
};

/** Reasons for which a node cannot open or use its store. */
export const storeReasons: Readonly<Record<StoreErrorCode, string>> = {
  LOCKED: "Another process has the data directory open",
  FOREIGN: "The directory contains files that are neither hidden nor part of a quorate store",
  CORRUPT: "The [store is damaged](../operations/troubleshooting.md#damaged-store)",
  INCOMPLETE: "Files of the store are missing",
  UNSUPPORTED: "A newer release wrote the store",
  DISPLACED: "The data directory was moved, deleted or replaced while the node ran",
  NOSPACE: "The disk is full",
  FAILED: "An I/O operation failed; the message gives the cause",
  CLOSED: "The store was used after it was closed",
};
