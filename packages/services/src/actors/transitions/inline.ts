import { type AnyMachine, checkTransition, versionOf } from "@quorate/machine";
import type { Change } from "@quorate/replica";
import { toDecision, payloadOf } from "./commit.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { type TransitionResult, outdatedRejection } from "./transition-result.ts";
import { type Step, serializeCheckResult, describeMachine, runStep } from "./job.ts";
import type { HostedMachine, Machines, TransitionHost } from "./hosted-machine.ts";
import { migrateAndCheck } from "./stored-check.ts";
import { isStateless, parseMachineVersion } from "./tag.ts";

/**
 * Runs machines in this process, without the CPU and memory limits of a sandbox (R30). Their transitions are never
 * forwarded, because their functions may capture variables that differ between nodes without changing the fingerprint.
 */
export function inlineMachines(definitions: Iterable<AnyMachine>): Machines {
  return new Map([...definitions].map((machine) => [machine.name, hostInline(machine)]));
}

function hostInline(machine: AnyMachine): HostedMachine {
  return {
    ...describeMachine(machine),
    check: async (_, transition, input, version) =>
      serializeCheckResult(checkTransition(machine, transition, input, version)),
    change: (id, step, host) => inlineChange(machine, step, id, host),
    mayTravel: () => false,
    forwardedChange: () => undefined,
    migrated: async (_, { state = "", version }, check) => migrateAndCheck(machine, state, version, check),
  };
}

/** A transition as a change of its register, evaluated synchronously. */
export function inlineChange(
  machine: AnyMachine,
  step: Step,
  id = "",
  host?: TransitionHost,
): Change<TransitionResult> {
  const version = versionOf(machine);
  const writer = { step, machine: { version, fingerprint: fingerprintOf(machine), history: machine.history }, host };
  return (current) => {
    const written = parseMachineVersion(current?.tag);
    if (written > version) return { kind: "keep", output: outdatedRejection(written, version) };
    const state = current === undefined || isStateless(current) ? undefined : Buffer.from(current.payload).toString();
    const result = runStep(machine, id, step, { state, version: written });
    return toDecision(result, payloadOf(result), current, writer);
  };
}
