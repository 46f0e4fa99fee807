import type { Model, Operation } from "@quorate/linearizability";

/** An operation on a key. Each `tag` is a unique string to write, so equal contents come from the same write. */
export type Input =
  | { readonly kind: "read" }
  | { readonly kind: "write"; readonly tag: string }
  | { readonly kind: "append"; readonly tag: string }
  /** Writes exactly this value. Unlike the unique `tag` of other writes, it may be written more than once. */
  | { readonly kind: "put"; readonly value: string }
  | { readonly kind: "compare-and-set"; readonly expected: string | undefined; readonly tag: string }
  | { readonly kind: "create"; readonly tag: string }
  | { readonly kind: "delete" }
  | { readonly kind: "increment" };

/** The result of an operation: whether it succeeded, and the content that it left or, on failure, found. */
export interface Output {
  readonly done: boolean;
  readonly content: string | undefined;
}

/** The content of a key; undefined while it is absent. */
export type Content = string | undefined;

/** Returns the result of applying an operation to a content, and the new content. */
export function applyOperation(content: Content, input: Input): { readonly content: Content; readonly output: Output } {
  switch (input.kind) {
    case "read":
      return { content, output: { done: true, content } };
    case "write":
      return resultOfWrite(`${input.tag};`);
    case "append":
      return resultOfWrite(`${content ?? ""}${input.tag};`);
    case "put":
      return resultOfWrite(input.value);
    case "compare-and-set":
      return content === input.expected
        ? resultOfWrite(`${input.tag};`)
        : { content, output: { done: false, content } };
    case "create":
      return content === undefined ? resultOfWrite(`${input.tag};`) : { content, output: { done: false, content } };
    case "delete":
      return { content: undefined, output: { done: content !== undefined, content } };
    case "increment":
      if (!isIncrementable(content)) return { content, output: { done: false, content } };
      return resultOfWrite(String(Number(content ?? "0") + 1));
  }
}

/** Whether a content can be incremented: it is absent, or an integer in canonical form. */
export function isIncrementable(content: Content): boolean {
  return content === undefined || /^(0|-?[1-9]\d{0,14})$/.test(content);
}

function resultOfWrite(content: string): { readonly content: Content; readonly output: Output } {
  return { content, output: { done: true, content } };
}

/**
 * The linearizability model of one key. An operation with an unknown outcome is tried only if it leaves a prefix of a
 * content that some client observed; otherwise later operations did not depend on it. Without this pruning, each such
 * operation would double the search.
 */
export function keyModel(history: readonly Operation<Input, Output>[]): Model<Content, Input, Output> {
  const seen = new Set<string>();
  for (const { output } of history) if (output?.content !== undefined) seen.add(output.content);
  const contents = [...seen];
  const isObservedPrefix = (content: Content) => contents.some((each) => each.startsWith(content ?? ""));
  return {
    name: "key",
    initial: undefined,
    step: (content, input, output) => {
      const expected = applyOperation(content, input);
      if (output === undefined) return "tag" in input && !isObservedPrefix(expected.content) ? [] : [expected.content];
      const fits = output.done === expected.output.done && output.content === expected.output.content;
      return fits ? [expected.content] : [];
    },
    stateKey: (content) => content ?? "",
    isReadOnly: (input, output) => input.kind === "read" || (output !== undefined && !output.done),
    describeOperation: (input, output) =>
      `${describeInput(input)} → ${output === undefined ? "?" : describeOutput(output)}`,
    describeState: (content) => content ?? "absent",
  };
}

/** Formats an operation's input. */
export function describeInput(input: Input): string {
  switch (input.kind) {
    case "read":
    case "delete":
    case "increment":
      return input.kind;
    case "put":
      return `${input.kind} ${input.value}`;
    case "compare-and-set":
      return `${input.kind} ${input.expected ?? "absent"} by ${input.tag}`;
    default:
      return `${input.kind} ${input.tag}`;
  }
}

/** Formats the result of an operation. */
export function describeOutput({ done, content }: Output): string {
  return `${done ? "" : "refused: "}${content ?? "absent"}`;
}
