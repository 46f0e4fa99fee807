import { defineMachine, transitionChange } from "@quorate/machine";
import type { Change, Command, Current, Decision, Replica } from "@quorate/replica";
import { type Content, type Input, type Output, applyOperation, isIncrementable } from "./watching/model.ts";
import { bytesOf, textOf } from "./text.ts";

/** The state of a key that an operation returned. */
export interface KeyState {
  readonly content: Content;
  readonly revision: string | undefined;
}

/** A replica's result, converted to the model's terms. */
export interface OperationResult extends KeyState {
  readonly output: Output;
  readonly isNew: boolean;
}

/** The state of a counter is a number, which is also its stored content. */
const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { increment: { apply: (state) => ({ state: state + 1, output: state + 1 }) } },
});
const increment = transitionChange(counter, "increment", undefined);

/** Runs an operation of the model on a replica. `revision` identifies the content that a compare-and-set expects. */
export async function runOperation(
  replica: Replica,
  key: string,
  input: Input,
  revision: string | undefined,
  deadline: number,
): Promise<OperationResult> {
  if (input.kind === "read") {
    const current = await replica.read(key, deadline);
    const content = current && textOf(current.payload);
    return { output: { done: true, content }, content, revision: current?.revision, isNew: false };
  }
  const change = changeFor(input, revision);
  const done = await replica.change(key, change, deadline, commandOf(input, revision));
  const { output } = done;
  const isNew = output.done && input.kind !== "delete";
  const content = input.kind === "delete" ? undefined : output.content;
  return { output, content, revision: done.revision, isNew };
}

/** Decodes a forwarded operation into its change function. */
export function decodeChange(command: Uint8Array): Change<Uint8Array> {
  const { input, revision } = JSON.parse(textOf(command)) as { readonly input: Input; readonly revision?: string };
  const change = changeFor(input, revision);
  return (current) => {
    const decision = change(current);
    return { ...decision, output: bytesOf(JSON.stringify(decision.output)) };
  };
}

function commandOf(input: Input, revision: string | undefined): Command<Output> {
  return {
    encode: () => bytesOf(JSON.stringify({ input, revision })),
    decode: (bytes) => {
      const { done, content } = JSON.parse(textOf(bytes)) as Output;
      return { done, content };
    },
  };
}

/** Applies the counter's transition to its stored content. */
function applyIncrement(current: Current | undefined): Decision<Output> {
  const content = current && textOf(current.payload);
  if (!isIncrementable(content)) return { kind: "keep", output: { done: false, content } };
  const { output, ...decision } = increment(current);
  const done = output.kind === "applied";
  return { ...decision, output: { done, content: done ? JSON.stringify(output.output) : output.message } };
}

/**
 * The change that a replica runs. Its compare-and-set compares revisions where the model compares contents; the two are
 * equivalent.
 */
function changeFor(input: Input, revision: string | undefined): Change<Output> {
  if (input.kind === "increment") return applyIncrement;
  return (current) => {
    const content = current && textOf(current.payload);
    if (input.kind === "compare-and-set" && current?.revision !== revision) {
      return { kind: "keep", output: { done: false, content } };
    }
    const result = applyOperation(input.kind === "compare-and-set" ? input.expected : content, input);
    if (!result.output.done) return { kind: "keep", output: result.output };
    if (result.content === undefined) return { kind: "delete", output: result.output };
    return { kind: "write", payload: bytesOf(result.content), output: result.output };
  };
}
