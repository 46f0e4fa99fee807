import type { HistoryCrash } from "@quorate/machine";
import { decodeJson, encodeJson } from "../../store/base/commands.ts";
import { type ReadOptions, type StoredCall, decodeCall, parseField, redactCall } from "./call.ts";
import { copiesIn } from "./copies.ts";
import { type Redaction, erasesSecret, redactText } from "./redact.ts";

// The stored form of the transitions of an instance that threw an error (R40): a JSON array, oldest first.

export interface StoredCrash extends StoredCall, Omit<HistoryCrash, keyof StoredCall | "user" | "before" | "display"> {
  /** As JSON. */
  readonly before?: string | undefined;
  /** That of the history when the transition ran. */
  readonly incarnation?: number | undefined;
}

/** The number of crashes that an instance keeps. */
export const crashesMax = 5;

export function crashRegister(machine: string, id: string): string {
  return `crash/${machine}/${id}`;
}

/** A state with a redacted value is omitted, because the transition that erases the value cannot reach this copy. */
export function redactCrash(crash: StoredCrash, options: Redaction): StoredCrash {
  const { input, effect, before, message, stack } = crash;
  const sources = [input, effect?.meta, before];
  const hasCopy = copiesIn(before, options.values ?? []).length > 0;
  return {
    ...redactCall(crash, options),
    before: before === undefined || hasCopy || erasesSecret(before, undefined, options) ? undefined : before,
    message: redactText(message, sources, options),
    stack: stack && redactText(stack, sources, options),
  };
}

/** Omits parts of a crash until it fits. A replay needs the input most, and can take the state from the history. */
export function fitCrash(crash: StoredCrash, bytesMax: number): StoredCrash {
  const withoutInput = {
    ...crash,
    before: undefined,
    input: undefined,
    effect: undefined,
    omitted: "too-large",
  } as const;
  const forms = [
    crash,
    { ...crash, before: undefined },
    { ...crash, before: undefined, stack: undefined },
    withoutInput,
  ];
  return forms.find((each) => encodeJson([each]).length <= bytesMax) ?? { ...withoutInput, stack: undefined };
}

/** Appends a crash, and drops the oldest ones that exceed the limits. */
export function appendCrash(payload: Uint8Array | undefined, crash: StoredCrash, bytesMax: number): Uint8Array {
  const crashes = [...parse(payload), crash].slice(-crashesMax);
  while (crashes.length > 1 && encodeJson(crashes).length > bytesMax) crashes.shift();
  return encodeJson(crashes);
}

/** Omits the crashes of other incarnations of the instance. */
export function decodeCrashes(
  payload: Uint8Array | undefined,
  incarnation: number | undefined,
  options: ReadOptions,
): readonly HistoryCrash[] {
  return parse(payload)
    .filter((stored) => stored.wasAbsent || stored.incarnation === incarnation)
    .map((stored) => {
      const { before, incarnation: _, ...others } = redactCrash(stored, options);
      return Object.assign(decodeCall(others, options), parseField("before", before));
    });
}

function parse(payload: Uint8Array | undefined): readonly StoredCrash[] {
  return payload === undefined ? [] : decodeJson(payload);
}
