/** The initial settings of an interactive simulation (`Stage`). Plain data, so it can be encoded in a URL. */
export interface StageOptions {
  readonly seed: number;
  /** The number of initial members, from 1 to 7. */
  readonly nodes: number;
  /** The bootstrap mode: `form` starts one node and adds the others, `form-with` starts from a static member list. */
  readonly birth: "form" | "form-with";
  /** The network mode after bootstrap. */
  readonly mode: NetworkMode;
  /** Whether the last initial member is a witness. Requires two or three nodes. Default: false. */
  readonly hasWitness?: boolean;
}

/** `flow` delivers frames automatically when they are due. `held` delivers a frame only on a `deliver` command. */
export type NetworkMode = "flow" | "held";

/** The client operations that an interactive simulation supports. */
export type StageOperation = "put" | "get" | "increment" | "delete";

/** A user action in an interactive simulation: a client request, a fault, a network action or a membership change. */
export type Command =
  | {
      readonly kind: "operate";
      readonly node: string;
      readonly operation: StageOperation;
      readonly key: string;
      /** The value for a put. Empty for other operations. */
      readonly value: string;
    }
  /** Moves an amount from the key `from` to the key `to` in one transaction. An absent key counts as 0. */
  | {
      readonly kind: "transfer";
      readonly node: string;
      readonly from: string;
      readonly to: string;
      readonly amount: number;
    }
  | { readonly kind: "kill"; readonly node: string }
  | { readonly kind: "start"; readonly node: string; readonly disk: "kept" | "wiped" }
  | { readonly kind: "pause"; readonly node: string }
  | { readonly kind: "resume"; readonly node: string }
  /**
   * Creates a partition that blocks frames from `from` to `to`, and in the other direction unless `isOneWay` is set.
   */
  | {
      readonly kind: "wall";
      readonly from: readonly string[];
      readonly to: readonly string[];
      readonly isOneWay: boolean;
    }
  /** Removes the partition with this ID, or all partitions if `wall` is 0. */
  | { readonly kind: "heal"; readonly wall: number }
  | { readonly kind: "network"; readonly mode: NetworkMode }
  | { readonly kind: "deliver"; readonly frame: number }
  | { readonly kind: "lose"; readonly frame: number }
  | { readonly kind: "duplicate"; readonly frame: number }
  /** Asks `node` to change the membership to exactly `target`. Unknown names create new nodes. */
  | {
      readonly kind: "change";
      readonly node: string;
      readonly target: readonly string[];
      /** Members of `target` that must rejoin with a new store. */
      readonly replace: readonly string[];
    }
  | { readonly kind: "abort"; readonly node: string };

/** A command and the number of steps that precede it. A step is one event or one command. */
export interface PlacedCommand {
  readonly at: number;
  readonly command: Command;
}

/** The options and commands that fully determine an interactive simulation. */
export interface Run {
  readonly options: StageOptions;
  /** The commands, in strictly increasing order of `at`. */
  readonly commands: readonly PlacedCommand[];
}

/** The size limits of an interactive simulation. */
export const stageLimits = {
  members: 7,
  /** The total number of nodes, including retired ones. */
  nodes: 9,
  steps: 20_000,
  commands: 1000,
  keyLength: 24,
  valueLength: 40,
  operations: 300,
  walls: 12,
} as const;

type FieldValidators = Readonly<Record<string, (value: unknown) => boolean>>;

const isName = (value: unknown): boolean => typeof value === "string" && /^n[1-9]$/.test(value);
const areNames = (value: unknown): boolean => Array.isArray(value) && value.length <= 9 && value.every(isName);
const isId = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isOneOf =
  (...words: readonly string[]) =>
  (value: unknown): boolean =>
    words.includes(value as string);
const isText =
  (lengthMax: number) =>
  (value: unknown): boolean =>
    typeof value === "string" && value.length <= lengthMax && /^[ -~]*$/.test(value);
const isKey = (value: unknown): boolean => isText(stageLimits.keyLength)(value) && value !== "";

const commandValidators: Readonly<Record<Command["kind"], FieldValidators>> = {
  operate: {
    node: isName,
    operation: isOneOf("put", "get", "increment", "delete"),
    key: isKey,
    value: isText(stageLimits.valueLength),
  },
  kill: { node: isName },
  start: { node: isName, disk: isOneOf("kept", "wiped") },
  pause: { node: isName },
  resume: { node: isName },
  wall: { from: areNames, to: areNames, isOneWay: (value) => typeof value === "boolean" },
  heal: { wall: isId },
  network: { mode: isOneOf("flow", "held") },
  deliver: { frame: isId },
  lose: { frame: isId },
  duplicate: { frame: isId },
  change: { node: isName, target: areNames, replace: areNames },
  abort: { node: isName },
  transfer: { node: isName, from: isKey, to: isKey, amount: (value) => isId(value) && value !== 0 },
};

const optionValidators: FieldValidators = {
  seed: isId,
  nodes: (value) => isId(value) && (value as number) >= 1 && (value as number) <= stageLimits.members,
  birth: isOneOf("form", "form-with"),
  mode: isOneOf("flow", "held"),
  hasWitness: (value) => value === undefined || typeof value === "boolean",
};

/** Validates a run from an untrusted source, such as a URL or file. Throws a TypeError naming the invalid field. */
export function readRun(value: unknown): Run {
  const { options, commands } = fieldsOf(value, "run");
  checkFields(options, optionValidators, "options");
  if (!Array.isArray(commands) || commands.length > stageLimits.commands) {
    throw new TypeError(`commands must be an array of at most ${stageLimits.commands} entries`);
  }
  let last = -1;
  for (const [index, placed] of commands.entries()) {
    const where = `commands[${index}]`;
    const { at, command } = fieldsOf(placed, where);
    if (!isId(at) || (at as number) <= last || (at as number) >= stageLimits.steps) {
      throw new TypeError(
        `${where}.at must be an integer above ${last} and below ${stageLimits.steps}, got ${formatValue(at)}`,
      );
    }
    last = at as number;
    checkCommand(command, `${where}.command`);
  }
  return { options: options as StageOptions, commands: commands as readonly PlacedCommand[] };
}

/** Throws a TypeError if `value` is not a valid command. `where` names the value in the message. */
export function checkCommand(value: unknown, where: string): asserts value is Command {
  const { kind } = fieldsOf(value, where);
  if (typeof kind !== "string" || !Object.hasOwn(commandValidators, kind))
    throw new TypeError(
      `${where}.kind must be one of ${Object.keys(commandValidators).join(", ")}, got ${formatValue(kind)}`,
    );
  checkFields(value, { kind: () => true, ...commandValidators[kind as Command["kind"]] }, where);
}

function checkFields(value: unknown, shape: FieldValidators, where: string): void {
  const fields = fieldsOf(value, where);
  for (const [name, isValid] of Object.entries(shape)) {
    if (!isValid(fields[name])) throw new TypeError(`${where}.${name} is invalid, got ${formatValue(fields[name])}`);
  }
  const unknown = Object.keys(fields).find((name) => !Object.hasOwn(shape, name));
  if (unknown !== undefined) throw new TypeError(`${where} has no field ${unknown}`);
}

function fieldsOf(value: unknown, where: string): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw new TypeError(`${where} must be an object, got ${formatValue(value)}`);
  }
  return value as Readonly<Record<string, unknown>>;
}

function formatValue(value: unknown): string {
  return (JSON.stringify(value) ?? String(value)).slice(0, 80);
}
