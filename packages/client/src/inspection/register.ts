import type { StoredRegisterReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import type { Member } from "../cluster.ts";
import { integer } from "../input/integer.ts";
import { requireOnly, requireOptions, requireText } from "../input/validate.ts";
import type { PendingAlarm } from "../machines.ts";
import type { Nodes } from "../nodes.ts";
import type { CallOptions } from "../operations/runner.ts";

/** What to look at: a key, or an instance of a machine. */
export type Inspectable = { readonly key: string } | { readonly machine: string; readonly id: string };

export interface InspectOptions extends CallOptions {
  /** Whether to answer with the value, too. */
  readonly withValue?: boolean | undefined;
}

/** What the store of one node holds of a register; the cluster need not have chosen it. Ballots are printed. */
export interface StoredRegister {
  /** `promise` where nothing was accepted. */
  readonly kind: "value" | "deleted" | "promise";
  readonly promised: string;
  readonly accepted: string | undefined;
  /** The size of what was accepted, with all that is kept beside the value. */
  readonly bytes: number;
  readonly revision: string | undefined;
  readonly version: number | undefined;
  /** Only if it was asked for. */
  readonly value: Uint8Array | undefined;
  /** The lease that the key was written with. */
  readonly lease: string | undefined;
  /** The transaction that holds it now, and the register that decides about that one. */
  readonly hold: { readonly transaction: string; readonly home: string } | undefined;
  /** A decided transaction that may have to finish these registers yet. */
  readonly note: { readonly transaction: string; readonly registers: readonly string[] } | undefined;
  readonly alarms: readonly Omit<PendingAlarm, "input">[];
  /** How far the collection of a deleted key is. */
  readonly collection: string | undefined;
}

/** A look into the store of one node, and whom that node knows to vote. */
export interface Inspected {
  readonly clusterId: string;
  /** The node's name. */
  readonly member: string;
  readonly epoch: number;
  readonly storeId: string;
  /** blank, forming, joining, member or retired; only members vote. */
  readonly stage: string;
  /** The last part of all ballots that the node draws. */
  readonly process: string;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
  /** Undefined where the store holds nothing. */
  readonly register: StoredRegister | undefined;
}

/** Asks one node what its own store holds. */
export async function inspect(
  nodes: Nodes,
  endpoint: string,
  subject: Inspectable,
  given: InspectOptions = {},
): Promise<Inspected> {
  requireOptions(given, "withValue");
  requireOnly(subject, "key" in subject ? ["key"] : ["machine", "id"]);
  const { withValue = false, ...options } = given;
  const named =
    "key" in subject
      ? { key: requireText("the key", subject.key) }
      : {
          machine: requireText("the machine's name", subject.machine),
          id: requireText("the machine's id", subject.id),
        };
  const request = { ...named, withValue };
  const answer = await nodes.ask("inspect", endpoint, services.Maintenance.Inspect, request, options);
  const { header, storeId, stage, process, joint, members, joining, register } = answer;
  return {
    clusterId: header?.clusterId ?? "",
    member: header?.member ?? "",
    epoch: integer(header?.epoch ?? "0"),
    storeId,
    stage,
    process,
    joint,
    members,
    joining,
    register: register === null ? undefined : registerOf(register),
  };
}

function registerOf(received: StoredRegisterReceived): StoredRegister {
  const { kind, promised, accepted, bytes, revision, version, value, lease, collection } = received;
  const { heldBy, home, decided, unfinished, alarms } = received;
  return {
    kind: kind as StoredRegister["kind"],
    promised,
    accepted: given(accepted),
    bytes: integer(bytes),
    revision: given(revision),
    version: revision === "" ? undefined : integer(version),
    value,
    lease: given(lease),
    hold: heldBy === "" ? undefined : { transaction: heldBy, home },
    note: decided === "" ? undefined : { transaction: decided, registers: unfinished },
    alarms: alarms.map(({ name, atMs, transition }) => ({ name, at: new Date(Number(atMs)), transition })),
    collection: given(collection),
  };
}

function given(text: string): string | undefined {
  return text === "" ? undefined : text;
}
