import { type Value, ValueError, copyValue } from "../language/index.ts";

/** A deep copy of a value, or the reason why it cannot be stored or sent: it is not plain data, or it is too large. */
export type Data =
  { readonly kind: "data"; readonly value: Value } | { readonly kind: "problem"; readonly message: string };

/** Copies a value that a program stores or sends. */
export function tryCopyData(value: Value): Data {
  try {
    return { kind: "data", value: copyValue(value) };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    return { kind: "problem", message: error.message };
  }
}
