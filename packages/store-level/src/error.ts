import { brandError } from "@quorate/primitives";

/**
 * The stable code of a {@link StoreError}.
 *
 * - `LOCKED`: another process, or another store in this process, has the directory open.
 * - `FOREIGN`: the directory contains something other than a store.
 * - `CORRUPT`: stored data was modified or lost after it was written.
 * - `INCOMPLETE`: required files or records are missing.
 * - `UNSUPPORTED`: the store was written in a format that this release does not support.
 * - `DISPLACED`: the directory or its files were moved, deleted or replaced while the store was open.
 * - `NOSPACE`: the disk is full. No data is lost, and the directory can be reopened once there is space.
 * - `FAILED`: the disk or the file system reported an error.
 * - `CLOSED`: the store is not open yet, or has been closed.
 */
export type StoreErrorCode =
  "LOCKED" | "FOREIGN" | "CORRUPT" | "INCOMPLETE" | "UNSUPPORTED" | "DISPLACED" | "NOSPACE" | "FAILED" | "CLOSED";

/** The parts from which a {@link StoreError} is built. */
export interface StoreProblem {
  /** The error code. */
  readonly code: StoreErrorCode;
  /** A sentence that describes the problem, without a final period. */
  readonly what: string;
  /** The affected file or record, if known. */
  readonly item?: string;
  /** The recommended next step. Default: the standard advice for `code`. */
  readonly next?: string;
  /** The underlying error, if any. */
  readonly cause?: unknown;
}

/** A storage error. After any error other than `CLOSED`, the store rejects all further calls (R18). */
export class StoreError extends Error {
  static {
    brandError(this, "@quorate/store-level.StoreError");
  }

  /** Always "StoreError". */
  override readonly name = "StoreError";
  /** The stable error code. Match on it, not on the message. */
  readonly code: StoreErrorCode;
  /** The store's directory. */
  readonly directory: string;
  /** The affected file or record, if known. */
  readonly item: string | undefined;

  /** Creates an error whose message states the problem, its location and the next step. */
  constructor(directory: string, problem: StoreProblem) {
    const where = problem.item === undefined ? directory : `${directory}, ${problem.item}`;
    super(`${problem.what}.\nWhere: ${where}.\nNext: ${problem.next ?? nextSteps[problem.code]}`, {
      cause: problem.cause,
    });
    this.code = problem.code;
    this.directory = directory;
    this.item = problem.item;
  }
}

const replaceMemberAdvice =
  "replace this member with one that has an empty data directory; the other members have its data. " +
  "Do not repair, edit or restore this directory: a member that has forgotten writes can make the cluster lose them.";

const nextSteps: Readonly<Record<StoreErrorCode, string>> = {
  LOCKED: "stop the other process, or use a different directory. Never delete the LOCK file: it protects the data.",
  FOREIGN: "use a dedicated directory that is empty or does not exist yet. This directory was not modified.",
  CORRUPT: replaceMemberAdvice,
  INCOMPLETE: replaceMemberAdvice,
  UNSUPPORTED: "run the release that wrote this store, or a later one.",
  DISPLACED:
    "if the directory was moved or mounted over, put it back and restart the process; no acknowledged write is lost. " +
    `If it was deleted, ${replaceMemberAdvice}`,
  NOSPACE: "free up disk space, then restart the process; no acknowledged write is lost.",
  FAILED: "check the reported cause, available disk space, file permissions and disk health, then restart the process.",
  CLOSED: "create a new store object; each can be opened only once, and used only while it is open.",
};
