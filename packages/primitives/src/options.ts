// Every public function rejects the options that it does not know (R28).
import { nearestName } from "./nearest-name.ts";

type KeysOf<Options> = Options extends unknown ? keyof Options & string : never;

/**
 * An object with one property for each option of a type, so that the compiler keeps the list complete. The values do
 * not matter: write `true`, or pass the defaults.
 */
export type OptionNames<Options> = [KeysOf<Options>] extends [never]
  ? Readonly<Record<string, never>>
  : Readonly<Record<KeysOf<Options>, unknown>>;

const none = {};

/**
 * Returns an error message unless `options` is undefined, or an object whose properties are all in `names` or `shared`.
 * An undefined property counts as absent. `path` names a nested object, as in `tls`. Valid options allocate nothing.
 */
export function findOptionsProblem(
  options: unknown,
  names: object,
  path?: string,
  shared: object = none,
): string | undefined {
  if (options === undefined) return undefined;
  if (options === null || Object.getPrototypeOf(options) !== Object.prototype) {
    // A signal or a promise in place of the options has no enumerable names, and would pass for an empty object.
    const type = Object.prototype.toString.call(options).slice("[object ".length, -1);
    const shown = typeof options === "object" && options !== null ? type : type.toLowerCase();
    if (type !== "Object" && type !== "Module") return `${path ?? "options"} must be an object, got ${shown}`;
  }
  for (const name in options as object) {
    if (Object.hasOwn(names, name) || Object.hasOwn(shared, name)) continue;
    if ((options as Readonly<Record<string, unknown>>)[name] === undefined) continue;
    const valid = Object.keys({ ...names, ...shared });
    const prefix = path === undefined ? "" : `${path}.`;
    const nearest = nearestName(name, valid);
    const guess = nearest === undefined ? "" : ` (did you mean ${prefix}${nearest}?)`;
    const list = valid.length === 0 ? "this call takes no options" : `valid options are ${valid.join(", ")}`;
    return `unknown option ${prefix}${name.slice(0, 64)}${guess}; ${list}`;
  }
  return undefined;
}

/** Throws a TypeError if {@link findOptionsProblem} finds one. `names` must list every option of the argument's type. */
export function checkOptions<Options extends object>(
  options: Options | undefined,
  names: NoInfer<OptionNames<Options>>,
  path?: string,
): void {
  const problem = findOptionsProblem(options, names, path);
  if (problem !== undefined) throw new TypeError(problem);
}

/** Throws a RangeError unless `value` is an integer of at least `min`. */
export function assertCount(name: string, value: number, min: number): void {
  if (Number.isSafeInteger(value) && value >= min) return;
  throw new RangeError(`${name} must be an integer of at least ${min}, got ${value}`);
}
