import type { AnyMachine } from "@quorate/machine";
import { invalid, requireOnly, requireOptions, requireText } from "../input/validate.ts";
import type { CallOptions } from "../operations/runner.ts";
import type { Target } from "./told.ts";

/** Which keys to watch: one, or all that begin with the prefix. */
export type WatchedKeys =
  | { readonly key: string; readonly prefix?: never }
  | { readonly prefix: string; readonly key?: never };

/** Which instances to watch of a machine whose definition is not at hand: one, those with a prefix, or all. */
export interface WatchedMachines {
  readonly machine: string;
  readonly id?: string | undefined;
  readonly prefix?: string | undefined;
}

/** Options of a watch. `timeoutMs` is how long a node may take to begin; from then on it lasts until it is closed. */
export interface WatchOptions extends CallOptions {
  /** Of a machine: this instance alone. */
  readonly id?: string | undefined;
  /** Of a machine: the instances whose id begins with this. */
  readonly prefix?: string | undefined;
}

/** Anything that can be watched. */
export type Watchable = string | WatchedKeys | WatchedMachines | AnyMachine;

/** What a node is asked for. Throws a QuorateError for what can only be a mistake. */
export function targetOf(what: Watchable, options: WatchOptions): Target {
  requireOptions(options, "id", "prefix");
  const { id, prefix } = options;
  if (typeof what === "string") {
    return id === undefined && prefix === undefined ? { key: requireText("the key", what) } : machine(what, id, prefix);
  }
  if (typeof what !== "object" || what === null) throw invalid("watch takes a key, { prefix }, or a machine");
  if ("transitions" in what) return machine(what.name, id, prefix);
  const unknown = Object.keys(what).find((name) => !["key", "prefix", "machine", "id"].includes(name));
  if (unknown !== undefined) throw invalid(`there is no ${unknown} to watch, only key, prefix, machine and id`);
  if ("machine" in what) {
    requireOnly(what, ["machine", "id", "prefix"]);
    const twice = (["id", "prefix"] as const).find(
      (name) => what[name] !== undefined && (options[name] ?? what[name]) !== what[name],
    );
    if (twice !== undefined) throw invalid(`${twice} must be given only once`);
    return machine(what.machine, what.id ?? id, what.prefix ?? prefix);
  }
  requireOnly(what, ["key", "prefix"]);
  if (id !== undefined || prefix !== undefined) throw invalid("the options id and prefix are those of a machine");
  if ((what.key === undefined) === (what.prefix === undefined)) throw invalid("watch takes a key or a prefix");
  if (what.key !== undefined) return { key: requireText("the key", what.key) };
  return { prefix: requirePrefix(what.prefix) };
}

function machine(name: string, id: string | undefined, prefix: string | undefined): Target {
  if (id !== undefined && prefix !== undefined) throw invalid("watch takes an id or a prefix, not both");
  return {
    machine: {
      name: requireText("the machine's name", name),
      ...(id === undefined ? {} : { id: requireText("the machine's id", id) }),
      ...(prefix === undefined ? {} : { prefix: requirePrefix(prefix) }),
    },
  };
}

/** Every text begins with the empty one. */
function requirePrefix(prefix: unknown): string {
  return prefix === "" ? prefix : requireText("the prefix", prefix);
}
