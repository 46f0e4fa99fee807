import { type AnyMachine, checkTransition, migrated, runTransition, versionOf } from "@quorate/machine";
import type { Change } from "@quorate/replica";
import { alarmsOf, decisionOf } from "./evaluation.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { type Ran, outdated } from "./transition-result.ts";
import { type Step, checkedText, factsOf, momentOf, authorOf, nameOf } from "./job.ts";
import type { HostedMachine, Machines } from "./hosted-machine.ts";
import { versionIn, withAlarms } from "./tag.ts";

/**
 * Machines whose code runs in this process, without the limits that processes of their own have (R30). No other node makes
 * their transitions, nor this one those of others: what their functions find around them may differ there, and nothing
 * would show it.
 */
export function inlineMachines(definitions: Iterable<AnyMachine>): Machines {
  return new Map([...definitions].map((machine) => [machine.name, hosted(machine)]));
}

function hosted(machine: AnyMachine): HostedMachine {
  return {
    ...factsOf(machine),
    check: async (_, transition, input) => checkedText(checkTransition(machine, transition, input)),
    change: (_, step) => inlineChange(machine, step),
    mayTravel: () => false,
    forwardedChange: () => undefined,
    migrated: async (_, { state = "", version }) => migrated(machine, state, version),
  };
}

/** A transition as a change of its register, made on the spot. */
export function inlineChange(machine: AnyMachine, step: Step): Change<Ran> {
  const [transition, input] = step;
  const version = versionOf(machine);
  return (current) => {
    const written = versionIn(current?.tag);
    if (written > version) return { kind: "keep", output: outdated(written, version) };
    const state = current && Buffer.from(current.payload).toString();
    const result = runTransition(machine, transition, state, input ?? undefined, momentOf(step), written);
    const writer = { version, code: fingerprintOf(machine), set: nameOf(step), ...authorOf(step) };
    return withAlarms(decisionOf(result), alarmsOf(result), current, writer);
  };
}
