/** The stable reason codes of backup errors. */
export type BackupReason =
  | "NOT_A_BACKUP"
  | "NEWER_FORMAT"
  | "CUT_SHORT"
  | "DAMAGED"
  | "PASSPHRASE_MISSING"
  | "PASSPHRASE_WRONG"
  | "BACKUPS_APART"
  | "FILE_EXISTS"
  | "INTERRUPTED"
  | "FILE_FAILED"
  | "NOT_SYNCED"
  | "NOSPACE";

/** A backup operation failed, and nothing was changed unless the reason is NOT_SYNCED. `next` says what to do. */
export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly reason: BackupReason;
  readonly next: string;

  constructor(reason: BackupReason, message: string, next: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
    this.next = next;
  }
}

/** The advice for a truncated or corrupt backup. */
const useAnotherCopyAdvice = "use another copy or an older backup; verify it with `quorate backup inspect FILE`";

export function truncatedBackupError(where: string): BackupError {
  return new BackupError("CUT_SHORT", `the backup is truncated: it ends ${where}`, useAnotherCopyAdvice);
}

export function corruptBackupError(what: string, cause?: unknown): BackupError {
  return new BackupError("DAMAGED", `the backup is corrupt: ${what}`, useAnotherCopyAdvice, cause);
}
