import { inexactNumber } from "@quorate/machine";
import { findLossyJson } from "@quorate/services/values";
import { InvalidInput, parseInput } from "./failure.ts";

/** Parses the input of a transition. */
export function readInput(json: string): unknown {
  return readJson("the input", json, `quote the JSON for the shell, for example '{"general":"Lee"}'`);
}

/**
 * Parses JSON from the user. Throws {@link InvalidInput} if it is invalid or if parsing would lose information, which a
 * node could no longer detect.
 */
export function readJson(what: string, json: string, advice: string): unknown {
  const value = parseInput<unknown>(`${what} is not valid JSON`, advice, () => JSON.parse(json));
  const lossy = findLossyJson(json);
  if (lossy !== undefined)
    throw new InvalidInput(
      `${what} ${lossy.slice(0, 200)}`,
      "use each property name once per JSON object, and nest objects and arrays less deeply",
    );
  const inexact = inexactNumber(json);
  if (inexact === undefined) return value;
  const why = `${what} contains the number ${inexact.slice(0, 100)}, which would be rounded to ${Number(inexact)}`;
  throw new InvalidInput(why, "pass the number as a JSON string");
}
