import type { Command } from "@quorate/replica";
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

type Forwarded = readonly [dueBy: number | null, fingerprint: string, name: string, id: string, ...Step];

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
    encode: () => encodeTagged(commandKind.transitionAfterAlarms, [dueBy, fingerprint, name, id, ...step]),
    decode: decodeJson,
  };
}

/** Executes the transitions that other nodes forward. */
export function transitionCommands(machines: Machines, host?: TransitionHost): CommandHandlers {
  return {
    [commandKind.transitionAfterAlarms]: (content) => {
      const [dueBy, fingerprint, name, id, ...step] = decodeJson<Forwarded>(content);
      const machine = machines.get(name);
      const change = machine?.fingerprint === fingerprint ? machine.forwardedChange(id, step, host) : undefined;
      return change && withEncodedOutput(unlessAlarmDue(change, dueBy ?? undefined));
    },
  };
}
