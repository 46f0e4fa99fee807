import { type HistoryOptions, type Rejection, checkEffectTiming } from "@quorate/machine";
import { type InstanceName, instanceRegister, machinePrefix } from "../../store/base/instance-register.ts";
import { markedValuesOf, markWork } from "../history/copies.ts";
import { invalidWorkOf } from "../transitions/invalid-work.ts";
import type { NamedAlarm, PendingEffect, PendingMessage } from "../transitions/tag.ts";
import type { Overdue } from "../transitions/transition-result.ts";
import { type WorkKind, workKinds } from "../transitions/work-counters.ts";

// A failure is stored in the register `failure/MACHINE/ID/KIND-SLOT`. Its id is `MACHINE/ID/KIND-SLOT.NONCE`, so that a
// request can be authorized without a read, and a repeated request cannot affect a later failure in the same register.
// All functions here are pure.

/** The prefix of the registers that hold failures. */
export const failurePrefix = "failure/";

/**
 * The size limit of a failure id. It fits the longest machine name and instance id, and is within the size limit of a
 * register's name.
 */
export const failureIdBytesMax = 1_700;

/** The parts of the name of a failure's register. */
export interface FailureLocation extends InstanceName {
  readonly kind: WorkKind;
  /** The register of the failure. */
  readonly register: string;
  /** The register of its instance. */
  readonly instance: string;
}

/** Returns the name of the register for a failure. `instance` is the register of the state machine instance. */
export function failureRegister(instance: string, kind: WorkKind, slot: string): string {
  return `${failurePrefix}${instance.slice(machinePrefix.length)}/${kind}-${slot}`;
}

/** Parses the name of a failure's register; undefined if it is malformed. */
export function parseFailureRegister(register: string): FailureLocation | undefined {
  const [, machine, id, name] = /^failure\/([^/]+)\/(.+)\/([a-z]+)-[0-9a-z]{1,32}$/s.exec(register) ?? [];
  const kind = workKinds.find((each) => each === name);
  if (machine === undefined || id === undefined || kind === undefined) return undefined;
  return { machine, id, kind, register, instance: instanceRegister(machine, id) };
}

/** The id by which clients name a failure. */
export function failureIdOf(register: string, nonce: string): string {
  return `${register.slice(failurePrefix.length)}.${nonce}`;
}

/** The inverse of {@link failureIdOf}; undefined if the id is malformed. */
export function parseFailureId(failureId: string): (FailureLocation & { readonly nonce: string }) | undefined {
  const dot = failureId.lastIndexOf(".");
  const [location, nonce] = [parseFailureRegister(failurePrefix + failureId.slice(0, dot)), failureId.slice(dot + 1)];
  return location === undefined || dot < 0 || !/^[0-9a-z]{1,16}$/.test(nonce) ? undefined : { ...location, nonce };
}

// The stored form of a failure record (a failed alarm, message or effect), and pure functions on it.

/** An alarm, message or effect as it was stored in the metadata of its instance. */
export type FailedWork =
  | { readonly kind: "alarm"; readonly alarm: NamedAlarm }
  | { readonly kind: "message"; readonly message: PendingMessage }
  | {
      readonly kind: "effect";
      readonly effect: PendingEffect;
      /**
       * Set if the effect has run and the transition for its result failed. A retry then repeats only that transition.
       */
      readonly result?: PendingMessage | undefined;
    };

/**
 * The size limit of a failure, which is independent of the configured value limit. It fits an effect and its result, of
 * 256 KiB each, and leaves enough space in a peer message for the largest instance.
 */
export const failureBytesMax: number = 640 * 1024;

/** Why work failed. */
export interface FailureCause {
  /** The error reason that a client would have received, or EFFECT_FAILED or EFFECT_TIMEOUT. */
  readonly reason: string;
  readonly message: string;
  /** The code that was passed to `reject`. */
  readonly code?: string | undefined;
  /** The stack trace of the thrown error, followed by its causes. */
  readonly stack?: string | undefined;
}

/** The payload of a failure's register. */
export interface StoredFailure {
  readonly work: FailedWork;
  readonly cause: FailureCause;
  /** The latest occurrence, as Unix time in milliseconds. */
  readonly at: number;
  readonly count: number;
  /**
   * Set if an earlier occurrence was not a deliberate rejection, so that a later deliberate one does not make the
   * failure expire.
   */
  readonly hadError?: true;
  /** The redaction when it failed, for nodes that do not have the machine. */
  readonly redact?: HistoryOptions["redact"];
  /** The `owner` in the metadata of the instance, if the format level allows one. */
  readonly owner?: string | undefined;
  /** Set if the instance was already deleted, as it may be when invalid work is reported. */
  readonly outlivesInstance?: true;
  /** The last part of the failure's id. */
  readonly nonce: string;
}

/** The cause for a transition that was rejected, threw or was killed. Its message ends with the details, if any. */
export function causeOfRejection(rejection: Rejection | Overdue): FailureCause {
  const { message, code, details, isMistake, stack } = rejection;
  if ("reason" in rejection) return { reason: rejection.reason, message };
  const text = details === undefined ? message : `${message} ${JSON.stringify(details)}`;
  return { reason: isMistake === true ? "TRANSITION_FAILED" : "REJECTED_BY_TRANSITION", message: text, code, stack };
}

/**
 * The work to list for a failed message. The report of an invalid effect is listed as that effect, with the default
 * options. If it cannot run even with those, a retry repeats the report.
 */
export function failedWorkOf(message: PendingMessage): FailedWork {
  const invalid = invalidWorkOf(message);
  if (invalid?.isEffect !== true) return { kind: "message", message };
  const [{ name, type, input }, { key, at, code, by }] = [invalid, message];
  const effect = { ...checkEffectTiming({}, name), name, id: `e${key}`, type: type ?? "unknown", attempt: 0, at, code };
  return {
    kind: "effect",
    effect: markWork({ ...effect, ...(input !== undefined && { input }), by }, markedValuesOf(message)),
    result: type === undefined ? message : undefined,
  };
}

/** How long a failure is kept if {@link isExpiring} is true for it. */
export const rejectedAlarmTtlMs: number = 24 * 60 * 60_000;

/**
 * Whether the failure expires. An alarm whose transition called `reject` did what its author intended, so it is listed
 * for a while and needs no action.
 */
export function isExpiring({ work, cause, hadError }: StoredFailure): boolean {
  const isDeliberate = cause.reason === "REJECTED_BY_TRANSITION" && cause.code !== undefined;
  return work.kind === "alarm" && isDeliberate && hadError !== true;
}

/** Encodes the payload of a failure's register. */
export function encodeFailure(failure: StoredFailure): Uint8Array {
  return Buffer.from(JSON.stringify(failure));
}

/** The inverse of {@link encodeFailure}. */
export function decodeFailure(payload: Uint8Array): StoredFailure {
  return JSON.parse(Buffer.from(payload).toString()) as StoredFailure;
}
