import { format, inspect } from "node:util";
import { type AnyMachine, isMachineDefinition } from "@quorate/machine";
import type { OptionNames } from "@quorate/primitives";
import type { Logger } from "@quorate/services";
import type { WorldOptions } from "./world.ts";

/** The options that {@link testCluster} and {@link simulate} share. */
export interface ClusterOptions {
  /** The state machines that every node runs. */
  readonly machines: readonly AnyMachine[];
  /** The number of nodes, from 1 to 7. They are named `n1`, `n2` and so on. Default: 3. */
  readonly nodes?: number | undefined;
  /** The cluster's time when it is ready, as a date or Unix time in milliseconds. Default: 2030-01-01T00:00:00Z. */
  readonly now?: Date | number | undefined;
  /** Receives the logs of the nodes; `console` is a valid logger. By default, only errors are written to stderr. */
  readonly log?: Logger | undefined;
}

export const clusterOptionNames: OptionNames<ClusterOptions> = { machines: true, nodes: true, now: true, log: true };

const ignore = (): void => {};
const errorsOnly: Logger = {
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: (...args: readonly unknown[]) => void process.stderr.write(`${format(...args.toReversed())}\n`),
};

/** Throws a TypeError that names the option and its value, unless `isValid`. */
export function checkOption(isValid: boolean, requirement: string, value: unknown): asserts isValid {
  if (!isValid) throw new TypeError(`${requirement}, got ${inspect(value, { depth: 0, breakLength: Infinity })}`);
}

export function isSeed(seed: unknown): seed is number {
  return Number.isSafeInteger(seed) && (seed as number) >= 0;
}

/** Validates the shared options and applies their defaults. */
export function resolveClusterOptions(
  options: ClusterOptions,
): Pick<WorldOptions, "machines" | "nodes" | "startMs" | "log"> {
  checkOption(options !== undefined, "options must be an object", options);
  const { machines, nodes = 3, now = Date.UTC(2030, 0), log = errorsOnly } = options;
  checkMachines(machines);
  checkOption(Number.isInteger(nodes) && nodes >= 1 && nodes <= 7, "nodes must be an integer between 1 and 7", nodes);
  const startMs = now instanceof Date ? now.getTime() : now;
  checkOption(
    Number.isSafeInteger(startMs) && startMs >= Date.UTC(1971, 0),
    "now must be a Date or Unix time in milliseconds, in 1971 or later",
    now,
  );
  const isLogger = (["debug", "info", "warn", "error"] as const).every((level) => typeof log?.[level] === "function");
  checkOption(isLogger, "log must have the methods debug, info, warn and error", log);
  return { machines, nodes, startMs, log };
}

/** Throws a TypeError unless these are machine definitions with distinct names. */
export function checkMachines(machines: readonly AnyMachine[]): void {
  const given: unknown = machines;
  checkOption(Array.isArray(given), "machines must be an array of machine definitions", machines);
  const named = new Map<string, AnyMachine>();
  for (const [index, machine] of machines.entries()) {
    if ("__xstatenode" in Object(machine)) {
      throw new TypeError(`machines[${index}] is an XState machine; wrap it with fromXState from @quorate/xstate`);
    }
    checkOption(isMachineDefinition(machine), `machines[${index}] must be a result of defineMachine`, machine);
    checkOption((named.get(machine.name) ?? machine) === machine, "machines must have distinct names", machine.name);
    named.set(machine.name, machine);
  }
}
