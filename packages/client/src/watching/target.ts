import type { AnyMachine } from "@quorate/machine";
import { invalidArgument, requireOnly, requireOptions, requireText, typeName } from "../input/validate.ts";
import type { CallOptions } from "../operations/runner.ts";
import type { Target } from "./source.ts";

/** The keys to watch: one key, or all keys with a prefix. */
export type WatchedKeys =
  { readonly key: string; readonly prefix?: never } | { readonly prefix: string; readonly key?: never };

/**
 * The instances to watch of a state machine that is identified by name: one ID, an ID prefix, or by default all
 * instances.
 */
export interface WatchedMachines {
  readonly machine: string;
  readonly id?: string | undefined;
  readonly prefix?: string | undefined;
}

/** Options for a watch. `timeoutMs` limits only the time to start. The watch then runs until it is closed. */
export interface WatchOptions extends CallOptions {
  /** For a state machine: watches only this instance. */
  readonly id?: string | undefined;
  /** For a state machine: watches only the instances whose ID has this prefix. */
  readonly prefix?: string | undefined;
}

/** Any valid first argument of `watch`. */
export type Watchable = string | WatchedKeys | WatchedMachines | AnyMachine;

/** Validates the arguments of `watch` and converts them to a target. Throws a QuorateError if they are invalid. */
export function parseWatchTarget(what: Watchable, options: WatchOptions): Target {
  requireOptions(options, { id: true, prefix: true });
  const { id, prefix } = options;
  if (typeof what === "string") {
    return id === undefined && prefix === undefined
      ? { key: requireText("key", what) }
      : parseMachineTarget(what, id, prefix);
  }
  if (typeof what !== "object" || what === null)
    throw invalidArgument(`watch target must be a key, { prefix } or a state machine, got ${typeName(what)}`);
  if ("transitions" in what) return parseMachineTarget(what.name, id, prefix);
  requireOnly(what, { key: true, prefix: true, machine: true, id: true });
  if ("machine" in what) {
    requireOnly(what, { machine: true, id: true, prefix: true });
    const duplicate = (["id", "prefix"] as const).find(
      (name) => what[name] !== undefined && (options[name] ?? what[name]) !== what[name],
    );
    if (duplicate !== undefined)
      throw invalidArgument(`\`${duplicate}\` must be given only once, in the watch target or in the options`);
    return parseMachineTarget(what.machine, what.id ?? id, what.prefix ?? prefix);
  }
  requireOnly(what, { key: true, prefix: true });
  if (id !== undefined || prefix !== undefined)
    throw invalidArgument("the `id` and `prefix` options apply only to state machine watches");
  if ((what.key === undefined) === (what.prefix === undefined))
    throw invalidArgument("watch target must have exactly one of `key` and `prefix`");
  if (what.key !== undefined) return { key: requireText("key", what.key) };
  return { prefix: requirePrefix(what.prefix) };
}

function parseMachineTarget(name: string, id: string | undefined, prefix: string | undefined): Target {
  if (id !== undefined && prefix !== undefined)
    throw invalidArgument("`id` and `prefix` cannot be combined in a watch");
  return {
    machine: {
      name: requireText("machine name", name),
      ...(id === undefined ? {} : { id: requireText("instance id", id) }),
      ...(prefix === undefined ? {} : { prefix: requirePrefix(prefix) }),
    },
  };
}

/** The empty prefix is valid and matches everything. */
function requirePrefix(prefix: unknown): string {
  return prefix === "" ? prefix : requireText("prefix", prefix);
}
