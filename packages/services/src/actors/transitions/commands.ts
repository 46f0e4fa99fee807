import type { Change, Command } from "@quorate/replica";
import {
  type CommandHandlers,
  commandKind,
  decodeJson,
  withEncodedOutput,
  encodeTagged,
} from "../../store/base/commands.ts";
import { type AlarmDue, unlessAlarmDue } from "./due-alarm.ts";
import type { HostedMachine, Machines, TransitionHost } from "./hosted-machine.ts";
import type { Step } from "./job.ts";
import type { TransitionResult } from "./transition-result.ts";

type Forwarded = readonly [fingerprint: string, name: string, id: string, ...Step];

/**
 * Returns the command with which a validated transition is forwarded. Only a node that runs the same code executes it
 * (R30).
 */
export function transitionCommand(
  { name, fingerprint }: HostedMachine,
  id: string,
  step: Step,
  dueBy?: number,
): Command<TransitionResult | AlarmDue> {
  return {
    encode: () =>
      dueBy === undefined
        ? encodeTagged(commandKind.transition, [fingerprint, name, id, ...step])
        : encodeTagged(commandKind.transitionAfterAlarms, [dueBy, fingerprint, name, id, ...step]),
    decode: decodeJson,
  };
}

/** Executes the transitions that other nodes forward. */
export function transitionCommands(machines: Machines, host?: TransitionHost): CommandHandlers {
  const toChange = ([fingerprint, name, id, ...step]: Forwarded, dueBy?: number): Change<Uint8Array> | undefined => {
    const machine = machines.get(name);
    const change = machine?.fingerprint === fingerprint ? machine.forwardedChange(id, step, host) : undefined;
    return change && withEncodedOutput(unlessAlarmDue(change, dueBy));
  };
  return {
    [commandKind.transition]: (content) => toChange(decodeJson<Forwarded>(content)),
    [commandKind.transitionAfterAlarms]: (content) => {
      const [dueBy, ...forwarded] = decodeJson<readonly [number, ...Forwarded]>(content);
      return toChange(forwarded, dueBy);
    },
  };
}
