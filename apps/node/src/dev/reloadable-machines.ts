import { PendingDecision } from "@quorate/replica";
import { type HostedMachine, type Machines, parseMachineVersion } from "@quorate/services/internal";
import { createHostedMachine } from "../sandbox/hosted-machines.ts";
import { loadMs } from "../sandbox/load.ts";
import type { LoadSupervisor } from "../sandbox/machine-process.ts";
import { Runner, type RunnerOptions } from "../sandbox/runner.ts";

/** How often the idle processes of replaced code are killed. */
const releaseMs = 1_000;
/** Replaced code may receive jobs for this many request timeouts, from operations that began before the reload. */
const lingerTimeouts = 10;

/**
 * A set of machines whose code can be replaced while the node runs. Each load has its own processes, and an operation
 * finishes with the code that validated its input.
 */
export class ReloadableMachines {
  readonly #options: Omit<RunnerOptions, "timeoutMs">;
  readonly #machines = new Map<string, HostedMachine>();
  #runner: Runner | undefined;

  constructor(options: Omit<RunnerOptions, "timeoutMs">) {
    this.#options = options;
  }

  /** The loaded machines. The same map is updated on each load, and is empty until a load succeeds. */
  get machines(): Machines {
    return this.#machines;
  }

  /** Loads the files and replaces all machines atomically. If it rejects, the previous code stays in use. */
  async load(supervisor: LoadSupervisor): Promise<void> {
    const runner = await Runner.open({ ...this.#options, timeoutMs: loadMs }, supervisor);
    if (this.#runner !== undefined) this.#retireRunner(this.#runner);
    this.#runner = runner;
    this.#machines.clear();
    for (const facts of runner.machines)
      this.#machines.set(facts.name, withUpgradeOnReload(createHostedMachine(facts, runner), this.#machines));
  }

  #retireRunner(runner: Runner): void {
    const endAt = performance.now() + lingerTimeouts * this.#options.operationMs;
    const timer = setInterval(() => {
      if (runner.releaseIfIdle() && performance.now() > endAt) clearInterval(timer);
    }, releaseMs).unref();
  }
}

/**
 * A later operation can overtake one that began before a reload, and migrate the instance to a newer version. The earlier
 * operation then runs the newer code, because no other node exists to retry it after MACHINE_OUTDATED.
 */
export function withUpgradeOnReload(machine: HostedMachine, machines: Machines): HostedMachine {
  return {
    ...machine,
    change(...call) {
      let [owner, change] = [machine, machine.change(...call)];
      return (current) => {
        const latest = machines.get(machine.name) ?? owner;
        if (
          latest.version > owner.version &&
          !(current instanceof PendingDecision) &&
          parseMachineVersion(current?.tag) > owner.version
        ) {
          [owner, change] = [latest, latest.change(...call)];
        }
        return change(current);
      };
    },
  };
}
