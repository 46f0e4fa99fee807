import type { StoredRegisterReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import { type Member, memberOf } from "../cluster.ts";
import { parseUint64 } from "../input/integer.ts";
import { requireOnly, requireOptions, requireText, requireInstance } from "../input/validate.ts";
import type { PendingAlarm } from "../machines.ts";
import { callNode, decodeResponder } from "../nodes.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";

/** The target of `inspect`: a key or a state machine instance. */
export type Inspectable = { readonly key: string } | { readonly machine: string; readonly id: string };

/** Options for `inspect`. */
export interface InspectOptions extends CallOptions {
  /** Includes the value in the result. */
  readonly withValue?: boolean | undefined;
}

/**
 * One node's local copy of a register, which can differ from the committed value. Ballots are formatted as
 * `EPOCH.COUNTER.PROCESS`.
 */
export interface StoredRegister {
  /** `deleted` is a tombstone. `promise` means that no value has been accepted. */
  readonly kind: "value" | "deleted" | "promise";
  /** The highest promised ballot. */
  readonly promised: string;
  /** The ballot of the accepted value, if any. */
  readonly accepted: string | undefined;
  /** The size of the accepted value, including its metadata. */
  readonly bytes: number;
  readonly revision: string | undefined;
  readonly version: number | undefined;
  /** The value, if `withValue` was set. */
  readonly value: Uint8Array | undefined;
  /** The ID of the lease that the key is attached to. */
  readonly lease: string | undefined;
  /** The transaction that has locked the register, and its primary key (`home`), which records whether it committed. */
  readonly hold: { readonly transaction: string; readonly home: string } | undefined;
  /**
   * The transaction commit record stored in this register, with the registers that the transaction may not have updated
   * yet.
   */
  readonly note: { readonly transaction: string; readonly registers: readonly string[] } | undefined;
  readonly alarms: readonly Omit<PendingAlarm, "input">[];
  /**
   * The numbers of undelivered messages and pending effects of a state machine instance, if it has any. `stateless`
   * means that the instance has been deleted.
   */
  readonly pending?: { readonly messages: number; readonly effects: number; readonly stateless: boolean };
  /** The garbage collection state of a tombstone: `unseen`, `waiting` or `trying`. */
  readonly collection: string | undefined;
}

/** The result of `inspect`: one node's copy of a register, and its view of the cluster configuration. */
export interface Inspected {
  readonly clusterId: string;
  /** The node's name. */
  readonly member: string;
  readonly epoch: number;
  readonly storeId: string;
  /**
   * The node's lifecycle stage: `blank`, `forming`, `joining`, `member` or `retired`. A node votes only in stage
   * `member`.
   */
  readonly stage: string;
  /** The ID of the node's process, which is the last component of every ballot that it creates. */
  readonly process: string;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
  /** Undefined if the store has no record of the key or instance. */
  readonly register: StoredRegister | undefined;
}

/** Reads a register from one node's local store. */
export async function inspectRegister(
  runner: Runner,
  endpoint: string,
  subject: Inspectable,
  given: InspectOptions = {},
): Promise<Inspected> {
  requireOptions(given, { withValue: true });
  if ("key" in subject) requireOnly(subject, { key: true }, "subject");
  else requireOnly(subject, { machine: true, id: true }, "subject");
  const { withValue = false, ...options } = given;
  const named =
    "key" in subject ? { key: requireText("key", subject.key) } : requireInstance(subject.machine, subject.id);
  const request = { ...named, withValue };
  const response = await callNode(runner, "inspect", endpoint, services.Maintenance.Inspect, request, options);
  const { header, storeId, stage, process, joint, members, joining, register } = response;
  return {
    ...decodeResponder(header),
    storeId,
    stage,
    process,
    joint,
    members: members.map(memberOf),
    joining: joining.map(memberOf),
    register: register === null ? undefined : decodeRegister(register),
  };
}

function decodeRegister(received: StoredRegisterReceived): StoredRegister {
  const { kind, promised, accepted, bytes, revision, version, value, lease, collection } = received;
  const { heldBy, home, decided, unfinished, alarms, messages, effects, stateless } = received;
  return {
    kind: kind as StoredRegister["kind"],
    promised,
    accepted: emptyToUndefined(accepted),
    bytes: parseUint64(bytes),
    revision: emptyToUndefined(revision),
    version: revision === "" ? undefined : parseUint64(version),
    value,
    lease: emptyToUndefined(lease),
    hold: heldBy === "" ? undefined : { transaction: heldBy, home },
    note: decided === "" ? undefined : { transaction: decided, registers: unfinished },
    alarms: alarms.map(({ name, atMs, transition }) => ({ name, at: new Date(Number(atMs)), transition })),
    ...(messages + effects > 0 && { pending: { messages, effects, stateless } }),
    collection: emptyToUndefined(collection),
  };
}

function emptyToUndefined(text: string): string | undefined {
  return text === "" ? undefined : text;
}
