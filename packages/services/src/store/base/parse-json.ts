import { inexactNumber } from "@quorate/machine";
import { cutText } from "@quorate/protos/codecs";
import { invalidArgument } from "./error.ts";
import { findLossyJson, hasMoreElements } from "./json-text.ts";

/** Throws INVALID_ARGUMENT if the text is not JSON or has too many elements, or if parsing would lose or alter part of it (R28). */
export function parseJson(what: string, text: string, elementsMax: number = Number.POSITIVE_INFINITY): unknown {
  if (hasMoreElements(text, elementsMax))
    throw invalidArgument(what, `the ${what} must have at most ${elementsMax} objects, arrays, commas and colons`);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw invalidArgument(what, `the ${what} is not valid JSON: ${(error as SyntaxError).message}`);
  }
  const lossy = findLossyJson(text);
  if (lossy !== undefined) {
    throw invalidArgument(what, `the ${what} ${cutText(lossy, 200)}`);
  }
  const inexact = inexactNumber(text);
  if (inexact === undefined) return value;
  const problem = `the ${what} contains the number ${cutText(inexact, 100)}, which would be rounded to ${Number(inexact)}`;
  throw invalidArgument(what, `${problem}; send it as a string`);
}

/** Whether a JSON value is an object. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
