import {
  type CompareAndSetResult,
  type DeleteResult,
  type Expected,
  compareAndSetChange,
  deleteChange,
  putChange,
} from "@quorate/machine";
import { type Change, type Command, type Commands, Unready } from "@quorate/replica";
import { type AlarmDue, unlessAlarmDue } from "../transitions/due-alarm.ts";
import { type LockStep, type LockStepped, lockChange } from "../leases/queue.ts";
import type { Ran } from "../transitions/transition-result.ts";
import type { Step } from "../transitions/job.ts";
import type { HostedMachine, Machines } from "../../../../apps/node/src/sandbox/hosted-machines.ts";

/**
 * Commands between nodes: one byte that says which, then its content. 4 was a transition without a fingerprint, as
 * release 0.1.0 sends it. Nobody can tell by which code its input was checked, so it is not known here (R30). 5 had no moment.
 */
const put = 1;
const deletion = 2;
const compareAndSet = 3;
const lock = 6;
const transition = 7;
/** The steps that release 0.2.0 would misread as kind 6. It declines this kind. */
const lockQueue = 8;
/** A transition that yields to due alarms. Release 0.2.0 would not yield, and declines this kind. */
const transitionAfterAlarms = 9;

type PutResult = { readonly created: boolean };

/** {@link putChange}, to be made at another node. */
export function putCommand(value: Uint8Array): Command<PutResult> {
  return {
    encode: () => concatenated(put, value),
    decode: (output) => ({ created: output[0] === 1 }),
  };
}

/** {@link deleteChange}, to be made at another node. */
export function deleteCommand(ifRevision: string | undefined): Command<DeleteResult> {
  return { encode: () => encoded(deletion, ifRevision ?? null), decode: decodeJson };
}

/** {@link compareAndSetChange}, to be made at another node. */
export function compareAndSetCommand(expected: Expected, value: Uint8Array): Command<CompareAndSetResult> {
  return {
    encode: () => {
      // No revision is empty.
      const revision = textBytes(expected.kind === "absent" ? "" : expected.revision);
      const length = new Uint8Array(4);
      new DataView(length.buffer).setUint32(0, revision.length);
      return concatenated(compareAndSet, length, revision, value);
    },
    decode: decodeJson,
  };
}

/** A transition with its checked input, to be made at another node that runs the very same machine (R30). */
export function transitionCommand(
  { name, fingerprint }: HostedMachine,
  id: string,
  step: Step,
  dueBy?: number,
): Command<Ran | AlarmDue> {
  return {
    encode: () =>
      dueBy === undefined
        ? encoded(transition, [fingerprint, name, id, ...step])
        : encoded(transitionAfterAlarms, [dueBy, fingerprint, name, id, ...step]),
    decode: decodeJson,
  };
}

/** {@link lockChange}, to be made at another node. */
export function lockCommand(step: LockStep): Command<LockStepped> {
  return { encode: () => encoded(step[0] === "leave" ? lock : lockQueue, step), decode: decodeJson };
}

/** Makes the changes of commands that other nodes sent; undefined for what only they know. */
export function commandsOf(machines: Machines): Commands {
  return (command) => {
    const content = command.subarray(1);
    switch (command[0]) {
      case put:
        return answering(putChange(content), ({ created }) => Uint8Array.of(created ? 1 : 0));
      case deletion: {
        const revision = decodeJson<string | null>(content);
        return answering(deleteChange(revision ?? undefined), jsonBytes);
      }
      case compareAndSet: {
        const length = new DataView(content.buffer, content.byteOffset, content.byteLength).getUint32(0);
        const revision = new TextDecoder("utf-8", { ignoreBOM: true }).decode(content.subarray(4, 4 + length));
        const expected: Expected = length === 0 ? { kind: "absent" } : { kind: "revision", revision };
        return answering(compareAndSetChange(expected, content.subarray(4 + length)), jsonBytes);
      }
      case transition:
        return transitionOf(machines, decodeJson<Forwarded>(content), undefined);
      case transitionAfterAlarms: {
        const [dueBy, ...forwarded] = decodeJson<readonly [number, ...Forwarded]>(content);
        return transitionOf(machines, forwarded, dueBy);
      }
      case lock:
      case lockQueue:
        return answering(lockChange(decodeJson<LockStep>(content)), jsonBytes);
      default:
        return undefined;
    }
  };
}

type Forwarded = readonly [fingerprint: string, name: string, id: string, ...Step];

function transitionOf(
  machines: Machines,
  [fingerprint, name, id, ...step]: Forwarded,
  dueBy: number | undefined,
): Change<Uint8Array> | undefined {
  const machine = machines.get(name);
  const change = machine?.fingerprint === fingerprint ? machine.forwardedChange(id, step) : undefined;
  return change && answering(unlessAlarmDue(change, dueBy), jsonBytes);
}

function answering<Output>(change: Change<Output>, bytesOf: (output: Output) => Uint8Array): Change<Uint8Array> {
  return (current) => {
    const decision = change(current);
    if (decision instanceof Unready) return decision as Unready<never>;
    return { ...decision, output: bytesOf(decision.output) };
  };
}

function encoded(kind: number, content: unknown): Uint8Array {
  return concatenated(kind, jsonBytes(content));
}

function concatenated(kind: number, ...parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([Uint8Array.of(kind), ...parts]);
}

function jsonBytes(content: unknown): Uint8Array {
  return textBytes(JSON.stringify(content));
}

function decodeJson<Content>(bytes: Uint8Array): Content {
  return JSON.parse(new TextDecoder().decode(bytes)) as Content;
}

function textBytes(text: string): Uint8Array {
  return Buffer.from(text);
}
