import { lossyPart } from "@quorate/services/base/json-text";
import { InvalidInput } from "./failure.ts";

/** Finds a number that would come out as another: `inexactNumber` of the package machine, which is loaded when it is used. */
export type FindInexact = (json: string) => string | undefined;

/**
 * Reads JSON that somebody typed. Throws {@link InvalidInput} if it is none, or says what its value would not: a node
 * cannot see any of that any more.
 */
export function readJson(what: string, json: string, advice: string, inexactNumber: FindInexact): unknown {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new InvalidInput(`${what} is not JSON: ${why}`, advice);
  }
  const lossy = lossyPart(json);
  if (lossy !== undefined) throw new InvalidInput(`${what} ${lossy.slice(0, 200)}`, "say each name once");
  const inexact = inexactNumber(json);
  if (inexact === undefined) return value;
  const why = `${what} has the number ${inexact.slice(0, 100)}, which would come out as ${Number(inexact)}`;
  throw new InvalidInput(why, "send it as a text, in quotes");
}
