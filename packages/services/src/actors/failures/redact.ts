import type { HistoryOptions } from "@quorate/machine";
import type { MarkedWork } from "../history/copies.ts";
import { redactJson, redactText, redactionOf, redactionOfWork } from "../history/redact.ts";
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
  const item = itemOf(work);
  const sources = [item.input, item.meta, work.kind === "effect" ? work.result?.input : undefined];
  const redaction = redactionOfWork(item, options);
  const { message, stack } = cause;
  return {
    ...cause,
    message: redactText(message, sources, redaction),
    ...(stack && { stack: redactText(stack, sources, redaction) }),
  };
}

function itemOf(work: FailedWork): MarkedWork {
  if (work.kind === "effect") return work.effect;
  return work.kind === "alarm" ? work.alarm : work.message;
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
  const input = redactJson(result?.input, redactionOfWork(effect, options));
  return {
    ...work,
    // The label may come from the input.
    effect: { ...redactInput(effect, options), name: labelOf(effect) },
    result: result && Object.assign({}, result, { input }),
  };
}

export function redactInput<Item extends MarkedWork>(item: Item, options: HistoryOptions): Item {
  const input = redactJson(item.input, redactionOfWork(item, options));
  return input === item.input ? item : { ...item, input };
}
