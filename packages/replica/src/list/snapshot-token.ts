import { notAppliedError } from "../api/error.ts";

/** The progress of a snapshot read that spans several pages. */
export interface SnapshotToken {
  /** The process that started the snapshot. Only that process knows its deletion count. */
  readonly process: string;
  readonly epoch: number;
  /** How many deletions its store had accepted when the snapshot began. */
  readonly deletions: number;
  /** The checksum of the keys and revisions returned so far. */
  readonly sent: number;
  /** The checksum of the second, validating scan so far, or undefined before that scan starts. */
  readonly seen: number | undefined;
}

const tokenPattern = /^([^ ]+) (\d{1,16}) (\d{1,16}) (\d{1,16}) (\d{0,16})$/;

export function formatSnapshotToken({ process, epoch, deletions, sent, seen }: SnapshotToken): string {
  return `${process} ${epoch} ${deletions} ${sent} ${seen ?? ""}`;
}

/** Parses a snapshot token. Throws INVALID_ARGUMENT if the text is not a valid token. */
export function parseSnapshotToken(text: string): SnapshotToken {
  const [, process = "", ...numbers] = tokenPattern.exec(text) ?? [];
  const [epoch = Number.NaN, deletions = Number.NaN, sent = Number.NaN, seen = 0] = numbers.map(Number);
  if (![epoch, deletions, sent, seen].every(Number.isSafeInteger)) {
    throw notAppliedError(
      "INVALID_ARGUMENT",
      "`mark` is not a valid snapshot token; pass the `mark` field of the previous page unchanged",
    );
  }
  return { process, epoch, deletions, sent, seen: numbers[3] === "" ? undefined : seen };
}
