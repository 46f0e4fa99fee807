import type { HistoryOptions } from "@quorate/machine";
import { redactJson, redactQuotes, redactText, redactionOf } from "../history/redact.ts";
import { labelOf } from "../history/xstate.ts";
import type { Machines } from "../transitions/hosted-machine.ts";
import type { FailedWork, FailureCause, StoredFailure } from "./content.ts";

// Applies the option `redact` to failures (R40). The stored work keeps its input for a retry.

/** The redaction for a failure of `machine`. That of a message includes the receiver's. */
export function redactionOfFailure(
  machines: Machines,
  machine: string,
  { work, redact }: Pick<StoredFailure, "work" | "redact">,
): HistoryOptions {
  const receiver = work.kind === "message" ? machines.get(work.message.machine) : undefined;
  return redactionOf({ redact }, machines.get(machine)?.history, receiver?.history);
}

export function redactCause(cause: FailureCause, work: FailedWork, options: HistoryOptions): FailureCause {
  const sources =
    work.kind === "effect"
      ? [work.effect.input, work.effect.meta, work.result?.input]
      : [work.kind === "alarm" ? work.alarm.input : work.message.input];
  const { message, stack } = cause;
  return {
    ...cause,
    message: redactText(message, sources, options),
    ...(stack && { stack: redactText(stack, sources, options) }),
  };
}

/** A failure of `machine` as readers see it. */
export function redactFailure(machines: Machines, machine: string, failure: StoredFailure): StoredFailure {
  const options = redactionOfFailure(machines, machine, failure);
  return {
    ...failure,
    cause: redactCause(failure.cause, failure.work, options),
    work: redactWork(failure.work, options),
  };
}

function redactWork(work: FailedWork, options: HistoryOptions): FailedWork {
  if (work.kind === "alarm") return { ...work, alarm: redactInput(work.alarm, options) };
  if (work.kind === "message") return { ...work, message: redactInput(work.message, options) };
  const { effect, result } = work;
  const input = redactQuotes(redactJson(result?.input, options), effect.input, options);
  return {
    ...work,
    // The label may come from the input.
    effect: { ...redactInput(effect, options), name: labelOf(effect) },
    result: result && Object.assign({}, result, { input }),
  };
}

export function redactInput<Item extends { readonly input?: string }>(item: Item, options: HistoryOptions): Item {
  const input = redactJson(item.input, options);
  return input === item.input ? item : { ...item, input };
}
