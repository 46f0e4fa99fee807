import type { MachineFacts } from "./job.ts";

// The `code` field of an alarm, message or effect: `FINGERPRINT@VERSION` or `FINGERPRINT@VERSION/INPUT_VERSION` (R30).
// All functions here are pure.

/** The code that created pending work. */
export interface CodeStamp {
  /** The fingerprint of the machine that created the work. */
  readonly fingerprint: string;
  /** The version of that machine. */
  readonly version: number;
  /** The version for which the transition's input is written: the receiver's for a message, the worker's for a result. */
  readonly inputVersion: number;
}

/** A machine as this node has loaded it. */
export type LoadedCode = Pick<MachineFacts, "fingerprint" | "version">;

/** Encodes the `code` field. */
export function encodeStamp({ fingerprint, version }: LoadedCode, inputVersion: number = version): string {
  return inputVersion === version ? `${fingerprint}@${version}` : `${fingerprint}@${version}/${inputVersion}`;
}

/** Consecutive calls usually decode the same text. */
let lastDecoded: { readonly text: string; readonly stamp: CodeStamp } | undefined;

/**
 * Decodes the `code` field, which a restored alarm may lack. Stored work may have only a fingerprint. It
 * counts as current if this node's `creator` has that fingerprint, and otherwise as version 1.
 */
export function decodeStamp(
  code: string | undefined,
  creator: LoadedCode | undefined,
  receiver: LoadedCode | undefined = creator,
): CodeStamp {
  const text = typeof code === "string" ? code : "";
  if (text === lastDecoded?.text) return lastDecoded.stamp;
  const [, fingerprint, version, inputVersion = version] = /^([^@]*)@(\d{1,16})(?:\/(\d{1,16}))?$/.exec(text) ?? [];
  if (fingerprint !== undefined) {
    lastDecoded = { text, stamp: { fingerprint, version: Number(version), inputVersion: Number(inputVersion) } };
    return lastDecoded.stamp;
  }
  return creator?.fingerprint === text
    ? { fingerprint: text, version: creator.version, inputVersion: receiver?.version ?? 1 }
    : { fingerprint: text, version: 1, inputVersion: 1 };
}
