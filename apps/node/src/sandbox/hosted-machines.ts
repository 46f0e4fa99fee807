import type { Change } from "@quorate/replica";
import {
  type HostedMachine,
  type TransitionResult,
  type Run,
  type TransitionHost,
  remoteChange,
} from "@quorate/services/internal";
import { type MachineFacts, type Step, checkStepOf, migration } from "@quorate/services/runner";
import type { Runner, Subject } from "./runner.ts";

/** A machine whose code runs in the processes of `runner`. */
export function createHostedMachine(facts: MachineFacts, runner: Runner): HostedMachine {
  const { name: machine, transitions, version, fingerprint, history } = facts;
  const createSubject = (id: string, isForwarded: boolean): Subject => ({
    machine,
    id,
    isForwarded,
    submittedAt: performance.now(),
  });
  const createChange = (
    id: string,
    step: Step,
    isForwarded: boolean,
    host: TransitionHost | undefined,
  ): Change<TransitionResult> => {
    const subject = createSubject(id, isForwarded);
    const run: Run = (start, steps) => runner.run(subject, start, steps);
    return remoteChange({ run, isForwarded, version, fingerprint, history }, step, host);
  };
  return {
    ...facts,
    acceptsUncheckedInput: true,
    failure: () => runner.failure(),
    async migrated(id, start, check) {
      const step: Step = check === undefined ? migration : [migration[0], JSON.stringify(check)];
      return (await runner.run(createSubject(id, false), start, [step]))[0];
    },
    async check(id, transition, input, inputVersion) {
      if (!Object.hasOwn(transitions, transition)) {
        return { kind: "unknown-transition", known: Object.keys(transitions) };
      }
      // If the transition takes no input and none was given, no round trip to the machine process is needed.
      if (transitions[transition] === false && inputVersion === undefined && (input === undefined || input === null)) {
        return { kind: "ok", input: undefined };
      }
      const text = input === undefined ? undefined : JSON.stringify(input);
      return await runner.checkInput(createSubject(id, false), checkStepOf(transition, text, inputVersion));
    },
    change: (id, step, host) => createChange(id, step, false, host),
    mayTravel: (id, step) => runner.mayForward(createSubject(id, false), step),
    forwardedChange(id, step, host) {
      if (runner.failure() !== undefined) return undefined;
      return runner.isSuspect(createSubject(id, true), step) ? undefined : createChange(id, step, true, host);
    },
  };
}
