import type { HistoryEntry, HistoryOptions, Moment } from "@quorate/machine";
import { type Redaction, redactJson } from "./redact.ts";

// What history entries and crash records store about the call of a transition.

export interface StoredCall extends Pick<HistoryEntry, "source" | "omitted">, Pick<Moment, "effect" | "alarm"> {
  /** Default: "user". */
  readonly cause?: HistoryEntry["cause"] | undefined;
  /** The ID of the user. */
  readonly by?: string | undefined;
  /** As JSON. */
  readonly input?: string | undefined;
}

/** The current options of the machine also apply to what was recorded before they were set. */
export interface ReadOptions extends HistoryOptions {
  readonly nameOfUser: (id: string) => string;
}

/** Returns the same object if it has nothing to redact. */
export function redactCall<Call extends StoredCall>(call: Call, options: Redaction): Call {
  const input = redactJson(call.input, options);
  const meta = redactJson(call.effect?.meta, options);
  if (input === call.input && meta === call.effect?.meta) return call;
  return { ...call, input, effect: call.effect && { ...call.effect, meta }, omitted: "redacted" };
}

/** Converts the fields of a call to their exported form, and keeps the others. */
export function decodeCall<Call extends StoredCall>(
  { cause = "user", by, input, effect, ...others }: Call,
  { nameOfUser }: ReadOptions,
): Omit<Call, "cause" | "by" | "input" | "effect"> & Pick<HistoryEntry, "cause" | "user" | "input" | "effect"> {
  return {
    cause,
    ...parseField("input", input),
    ...(by !== undefined && { user: nameOfUser(by) }),
    ...others,
    ...(effect && { effect: { ...effect, ...parseField("meta", effect.meta) } as HistoryEntry["effect"] }),
  };
}

export function parseField(name: string, json: string | undefined): object {
  return json === undefined ? {} : { [name]: JSON.parse(json) as unknown };
}
