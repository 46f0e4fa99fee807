import type { Model } from "@quorate/linearizability";

/** An operation on one key. Each value is written only once, so a value also identifies its revision. */
export type KeyInput =
  | { readonly kind: "get" }
  | { readonly kind: "put"; readonly value: string }
  /** `expected` is the value whose revision is expected, or null if the key must not exist. */
  | { readonly kind: "compare-and-set"; readonly expected: string | null; readonly value: string }
  /** `expected` is undefined for an unconditional delete. */
  | { readonly kind: "delete"; readonly expected: string | undefined };

/** The result of an operation on a key. */
export type KeyOutput =
  | { readonly kind: "found"; readonly value: string | null }
  | { readonly kind: "put"; readonly created: boolean }
  | { readonly kind: "set" }
  | { readonly kind: "deleted"; readonly count: number }
  /** The comparison failed. */
  | { readonly kind: "mismatch" };

/** A key of the key-value store: the value it holds, or null. */
export const keyModel: Model<string | null, KeyInput, KeyOutput> = {
  name: "key of the store",
  initial: null,
  step(state, input, output) {
    switch (input.kind) {
      case "get":
        return output === undefined || (output.kind === "found" && output.value === state) ? [state] : [];
      case "put": {
        const fits = output === undefined || (output.kind === "put" && output.created === (state === null));
        return fits ? [input.value] : [];
      }
      case "compare-and-set": {
        const holds = state === input.expected;
        if (output !== undefined && output.kind !== (holds ? "set" : "mismatch")) return [];
        return [holds ? input.value : state];
      }
      case "delete": {
        const holds = input.expected === undefined || input.expected === state;
        if (!holds) return output === undefined || output.kind === "mismatch" ? [state] : [];
        const count = state === null ? 0 : 1;
        return output === undefined || (output.kind === "deleted" && output.count === count) ? [null] : [];
      }
    }
  },
  stateKey: (state) => state ?? "",
  isReadOnly: (input, output) => input.kind === "get" || output?.kind === "mismatch",
  describeOperation(input, output) {
    const result =
      output === undefined ? "?" : output.kind === "found" ? (output.value ?? "none") : formatOutput(output);
    switch (input.kind) {
      case "get":
        return `get → ${result}`;
      case "put":
        return `put ${input.value} → ${result}`;
      case "compare-and-set":
        return `${input.expected ?? "none"} to ${input.value} → ${result}`;
      case "delete":
        return `delete${input.expected === undefined ? "" : ` ${input.expected}`} → ${result}`;
    }
  },
  describeState: (state) => state ?? "none",
};

function formatOutput(output: Exclude<KeyOutput, { readonly kind: "found" }>): string {
  switch (output.kind) {
    case "put":
      return output.created ? "created" : "replaced";
    case "deleted":
      return String(output.count);
    case "set":
    case "mismatch":
      return output.kind;
  }
}
