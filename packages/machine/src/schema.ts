import { encodeJson, type Json } from "./json.ts";
import { truncateMessage, describeThrown } from "./text.ts";

/**
 * The subset of Standard Schema v1 (https://standardschema.dev) that machines use. Zod, Valibot and other libraries
 * implement it.
 */
export interface StandardSchema<Input = unknown, Output = Input> {
  /** The schema's Standard Schema properties, including its `validate` function. */
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => StandardResult<Output> | Promise<StandardResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The result of a schema's `validate` function: the validated value, or a list of issues. */
export type StandardResult<Output> =
  { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly StandardIssue[] };

/** A validation error reported by a schema. */
export interface StandardIssue {
  /** A description of the problem. */
  readonly message: string;
  /** The path to the invalid part of the value. */
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The validated input for `apply`, or the validation error. `undefined` means no input. */
export type CheckedInput =
  | { readonly kind: "ok"; readonly input: Json | undefined }
  | { readonly kind: "invalid-input"; readonly message: string };

const issuesMax = 5;

/**
 * Validates an input. The schema's output must also be JSON, because an operation may be forwarded to another node and
 * run more than once. A transition without a schema accepts only undefined and null.
 */
export function checkInput(schema: StandardSchema<unknown, unknown> | undefined, input: unknown): CheckedInput {
  if (schema === undefined) {
    if (input === undefined || input === null) return { kind: "ok", input: undefined };
    return invalidInputResult("the transition takes no input");
  }
  let result: unknown;
  try {
    result = schema["~standard"].validate(input);
  } catch (thrown) {
    return invalidInputResult(`the input schema threw: ${describeThrown(thrown)}`);
  }
  if (result instanceof Promise) {
    result.catch(() => {
      // Nothing awaits this promise, and an unhandled rejection would terminate the process.
    });
    return invalidInputResult("the input schema must be synchronous, but it returned a promise");
  }
  try {
    const { issues, value } = result as { readonly issues?: readonly StandardIssue[]; readonly value?: unknown };
    if (issues !== undefined) return invalidInputResult(describeIssues(issues));
    return value === undefined ? { kind: "ok", input: undefined } : copyAsJson(value);
  } catch (thrown) {
    return invalidInputResult(
      `the input schema must return a Standard Schema result, { value } or { issues }: ${describeThrown(thrown)}`,
    );
  }
}

function copyAsJson(value: unknown): CheckedInput {
  const encoded = encodeJson(value, "input");
  if (encoded.kind === "not-json") return invalidInputResult(encoded.message);
  return { kind: "ok", input: JSON.parse(encoded.text) as Json };
}

function invalidInputResult(message: string): CheckedInput {
  return { kind: "invalid-input", message };
}

function describeIssues(issues: readonly StandardIssue[]): string {
  const shown = issues.slice(0, issuesMax).map(({ message, path }) => `${formatIssuePath(path)}: ${message}`);
  const rest = issues.length - shown.length;
  return truncateMessage(rest > 0 ? `${shown.join("; ")}; and ${rest} more` : shown.join("; "));
}

function formatIssuePath(path: StandardIssue["path"]): string {
  const steps = (path ?? []).map((step) => (typeof step === "object" ? step.key : step));
  return ["input", ...steps.map(String)].join(".");
}
