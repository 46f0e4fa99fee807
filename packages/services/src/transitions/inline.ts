import { type AnyMachine, checkTransition, migrated, runTransition, versionOf } from "@quorate/machine";
import type { Change } from "@quorate/replica";
import { commit, payloadOf } from "./commit.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { type Ran, outdated } from "./transition-result.ts";
import { type Step, checkedText, factsOf, momentOf } from "./job.ts";
import type { HostedMachine, Machines, TransitionHost } from "./hosted-machine.ts";
import { isStateless, versionIn } from "./tag.ts";

/**
 * Runs machines in this process, without the CPU and memory limits of a sandbox (R30). Their transitions are never
 * forwarded, because their functions may capture variables that differ between nodes without changing the fingerprint.
 */
export function inlineMachines(definitions: Iterable<AnyMachine>): Machines {
  return new Map([...definitions].map((machine) => [machine.name, hosted(machine)]));
}

function hosted(machine: AnyMachine): HostedMachine {
  return {
    ...factsOf(machine),
    check: async (_, transition, input, version) => checkedText(checkTransition(machine, transition, input, version)),
    change: (id, step, host) => inlineChange(machine, step, id, host),
    mayTravel: () => false,
    forwardedChange: () => undefined,
    migrated: async (_, { state = "", version }) => migrated(machine, state, version),
  };
}

/** A transition as a change of its register, evaluated synchronously. */
export function inlineChange(machine: AnyMachine, step: Step, id = "", host?: TransitionHost): Change<Ran> {
  const [transition, input] = step;
  const version = versionOf(machine);
  const writer = { step, machine: { version, fingerprint: fingerprintOf(machine) }, host };
  return (current) => {
    const written = versionIn(current?.tag);
    if (written > version) return { kind: "keep", output: outdated(written, version) };
    const state = current === undefined || isStateless(current) ? undefined : Buffer.from(current.payload).toString();
    const result = runTransition(machine, transition, state, input ?? undefined, momentOf(step, id), written);
    return commit(result, payloadOf(result), current, writer);
  };
}
