import { featureLevels, newestLevel } from "@quorate/membership";
import { type Plan, transferKinds } from "./plan.ts";

interface Range {
  readonly includes: (value: number) => boolean;
  readonly text: string;
}

const probability: Range = { includes: (value) => value >= 0 && value <= 1, text: "a probability from 0 to 1" };
const level: Range = {
  includes: (value) => Number.isInteger(value) && value >= 1 && value <= newestLevel,
  text: `an integer from 1 to ${newestLevel}`,
};

function integerAtLeast(min: number): Range {
  return { includes: (value) => Number.isSafeInteger(value) && value >= min, text: `an integer of at least ${min}` };
}

function numberAtLeast(min: number): Range {
  return { includes: (value) => Number.isFinite(value) && value >= min, text: `a finite number of at least ${min}` };
}

/** The ranges of the numeric plan fields. Unlisted fields must be finite and non-negative. */
const ranges: readonly (Range & { readonly fields: readonly string[] })[] = [
  { ...integerAtLeast(0), fields: ["variant", "counters", "operations", "watches", "transfers", "cuts", "drills"] },
  { ...integerAtLeast(0), fields: ["largeKeys", "cachedRegisters", "cachedPromises", "changes", "administrators"] },
  { ...integerAtLeast(0), fields: ["volatilePromiseBytes", "watchBytes"] },
  { ...integerAtLeast(1), fields: ["nodes", "keys", "clients", "retainedLinks", "pageEntries"] },
  { ...probability, fields: ["affinity", "locks", "lists", "upgrades", "witnessChanges", "aborts", "powerCuts"] },
  // Retrying with no delay would loop forever without advancing virtual time.
  { ...numberAtLeast(1), fields: ["roundMs", "watchMs", "settleMs", "repairMs", "timeScale"] },
  { ...level, fields: ["firstLevel"] },
];

/** The allowed values of string fields. */
const choices: Readonly<Record<string, readonly string[]>> = {
  birth: ["form", "form-with"] satisfies readonly Plan["birth"][],
  catchUp: ["copy", "identity"] satisfies readonly Plan["catchUp"][],
  transfer: transferKinds,
};

/**
 * Returns a copy of a plan with some fields, including nested ones, replaced. Throws a TypeError naming the field if it
 * is unknown, is `seed`, or has an invalid value.
 */
export function planWith(generated: Plan, difference: Readonly<Record<string, unknown>>): Plan {
  if ("seed" in difference) {
    throw new TypeError(
      `plan.seed cannot be overridden because the plan is generated from it, got ${formatValue(difference["seed"])}`,
    );
  }
  const plan = applyOverrides(generated, difference, "plan") as Plan;
  const { witness, nodes, birth, upgrades, firstLevel } = plan;
  const hasRoles = upgrades === 0 || firstLevel >= featureLevels.roles;
  if (witness && (nodes < 2 || nodes > 3 || birth !== "form" || !hasRoles)) {
    // If the witness was generated from the seed and not requested, overrides that conflict with it take precedence.
    if (generated.witness) return { ...plan, witness: false };
    const got = JSON.stringify({ nodes, birth, upgrades, firstLevel });
    throw new TypeError(
      `plan.witness requires 2 or 3 nodes, birth "form" and format level ${featureLevels.roles}, got ${got}; set witness to false`,
    );
  }
  return plan;
}

/**
 * Validates a caller's plan against the generated one. Throws a TypeError naming the field that is missing or out of
 * range, or if the seeds differ.
 */
export function validatePlan(generated: Plan, plan: Plan): Plan {
  checkAllFieldsPresent(generated, plan, "plan");
  const { seed, ...parts } = plan;
  if (seed !== generated.seed) {
    throw new TypeError(`plan.seed must match the seed being run, ${generated.seed}, got ${formatValue(seed)}`);
  }
  return planWith(generated, parts);
}

function checkAllFieldsPresent(generated: object, plan: unknown, what: string): void {
  if (typeof plan !== "object" || plan === null)
    throw new TypeError(`${what} must be an object, got ${formatValue(plan)}`);
  for (const [name, part] of Object.entries(generated) as [string, unknown][]) {
    if (!Object.hasOwn(plan, name)) {
      throw new TypeError(`${what}.${name} is missing; build the plan with planWith(planOfSeed(seed), { … })`);
    }
    if (typeof part === "object" && part !== null)
      checkAllFieldsPresent(part, Reflect.get(plan, name), `${what}.${name}`);
  }
}

function applyOverrides(generated: object, difference: object, what: string): object {
  const parts = generated as Readonly<Record<string, unknown>>;
  const result: Record<string, unknown> = { ...parts };
  for (const [name, value] of Object.entries(difference) as [string, unknown][]) {
    if (!Object.hasOwn(parts, name)) throw new TypeError(`${what} has no field ${formatValue(name)}`);
    const present = parts[name];
    if (typeof present !== typeof value || value === null || Array.isArray(value)) {
      throw new TypeError(
        `${what}.${name} must be ${typeof present === "object" ? "an" : "a"} ${typeof present}, got ${formatValue(value)}`,
      );
    }
    if (typeof present === "object" && present !== null) {
      result[name] = applyOverrides(present, value as object, `${what}.${name}`);
      continue;
    }
    const range = typeof value === "number" ? checkRange(name, value, what) : checkChoice(name, value);
    if (range !== undefined) throw new TypeError(`${what}.${name} must be ${range}, got ${formatValue(value)}`);
    result[name] = value;
  }
  return result;
}

/** Returns the requirement that a number violates, or undefined if it is valid. */
function checkRange(name: string, value: number, what: string): string | undefined {
  const range =
    what === "plan.faults" ? probability : (ranges.find(({ fields }) => fields.includes(name)) ?? numberAtLeast(0));
  return range.includes(value) ? undefined : range.text;
}

/** Returns the allowed values if a string is not one of them, otherwise undefined. */
function checkChoice(name: string, value: unknown): string | undefined {
  const words = choices[name];
  if (words === undefined || words.some((word) => word === value)) return undefined;
  return words.map(formatValue).join(" or ");
}

function formatValue(value: unknown): string {
  return typeof value === "number" ? String(value) : (JSON.stringify(value) ?? typeof value);
}
