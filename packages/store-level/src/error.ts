import { brandError } from "@quorate/replica";

/**
 * What is wrong with a store; stable, unlike messages.
 *
 * - `LOCKED`: another process, or another store of this process, has the directory open.
 * - `FOREIGN`: the directory holds something that is no store.
 * - `CORRUPT`: bytes changed or went missing since they were written.
 * - `INCOMPLETE`: files or records that every store has are not there.
 * - `UNSUPPORTED`: written by a version with another record format.
 * - `DISPLACED`: the directory, or files in it, were taken away or exchanged while the store was open.
 * - `NOSPACE`: the disk is full. Nothing is lost: a new store can be opened on the directory when there is room.
 * - `FAILED`: the disk or the file system reported an error.
 * - `CLOSED`: the store is not open: not yet, or not any more.
 */
export type StoreErrorCode =
  | "LOCKED"
  | "FOREIGN"
  | "CORRUPT"
  | "INCOMPLETE"
  | "UNSUPPORTED"
  | "DISPLACED"
  | "NOSPACE"
  | "FAILED"
  | "CLOSED";

/** The three parts of a message: what happened, where, and what to do next. */
export interface StoreProblem {
  readonly code: StoreErrorCode;
  readonly what: string;
  /** The file or record inside the directory, if one is to blame. */
  readonly item?: string;
  /** What to do next, where that is not what the code says. */
  readonly next?: string;
  readonly cause?: unknown;
}

/** A storage error. After any but `CLOSED` the store answers nothing any more (R18). */
export class StoreError extends Error {
  static {
    brandError(this, "@quorate/store-level.StoreError");
  }

  override readonly name = "StoreError";
  readonly code: StoreErrorCode;
  readonly directory: string;
  /** The file or record inside the directory, if one is to blame. */
  readonly item: string | undefined;

  constructor(directory: string, problem: StoreProblem) {
    const where = problem.item === undefined ? directory : `${directory}, ${problem.item}`;
    super(`${problem.what}.\nWhere: ${where}.\nNext: ${problem.next ?? next[problem.code]}`, { cause: problem.cause });
    this.code = problem.code;
    this.directory = directory;
    this.item = problem.item;
  }
}

const replace =
  "replace this member with one that has an empty data directory; the other members have its data. " +
  "Do not repair, edit or restore this directory: a member that has forgotten writes can make the cluster lose them.";

const next: Readonly<Record<StoreErrorCode, string>> = {
  LOCKED: "stop the other process, or use a different directory. Never delete the LOCK file: it protects the data.",
  FOREIGN: "use a dedicated directory that is empty or does not exist yet. This directory was not modified.",
  CORRUPT: replace,
  INCOMPLETE: replace,
  UNSUPPORTED: "run the release that wrote this store, or a later one.",
  DISPLACED:
    "if the directory was moved or mounted over, put it back and restart the process; no acknowledged write is lost. " +
    `If it was deleted, ${replace}`,
  NOSPACE: "free disk space, then restart the process; no acknowledged write is lost.",
  FAILED: "check the reported cause, free disk space, file permissions and disk health, then restart the process.",
  CLOSED: "create a new store object; each can be opened only once, and used only while it is open.",
};
