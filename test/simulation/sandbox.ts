import { type AnyMachine, type TransitionRun, runTransition } from "@quorate/machine";
import { type HostedMachine, type Machines, inlineMachines } from "@quorate/services";
import { type Run, remoteChange } from "@quorate/services/internal";
import { momentOf } from "@quorate/services/runner";

/**
 * Hosts a machine as the sandbox of a node does: transitions run asynchronously, in batches, and may be forwarded to other
 * nodes. `delay` stands for the round trip to the sandbox process.
 */
export function simulateSandbox(machine: AnyMachine, delay: () => Promise<void>): Machines {
  const inline = inlineMachines([machine]).get(machine.name)!;
  const createRunner =
    (id: string): Run =>
    async (start, steps) => {
      await delay();
      let { state, version } = start;
      return steps.map((step): TransitionRun => {
        const result = runTransition(machine, step[0], state, step[1] ?? undefined, momentOf(step, id), version);
        if (result.kind === "applied" && result.state !== undefined) [state, version] = [result.state, inline.version];
        if (result.kind === "applied" && result.isDeleted === true) [state, version] = [undefined, 1];
        return result;
      });
    };
  const { version, fingerprint, history } = inline;
  const hosted: HostedMachine = {
    ...inline,
    check: (...args) => delay().then(() => inline.check(...args)),
    change: (id, step, host) =>
      remoteChange({ run: createRunner(id), isForwarded: false, version, fingerprint, history }, step, host),
    mayTravel: () => true,
    forwardedChange: (id, step, host) =>
      remoteChange({ run: createRunner(id), isForwarded: true, version, fingerprint, history }, step, host),
  };
  return new Map([[machine.name, hosted]]);
}
