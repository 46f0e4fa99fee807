import type { PendingMessage } from "./tag.ts";
import { isObject } from "../../store/base/parse-json.ts";

/** An object that a transition returned as work, but that cannot run. See `reportInvalidWork` in `@quorate/machine`. */
export interface InvalidWork {
  readonly isEffect: boolean;
  readonly name: string;
  readonly problem: string;
  /** Set if the object has a valid effect type, and its input could be stored. */
  readonly type: string | undefined;
  /** The input as JSON. */
  readonly input: string | undefined;
}

/** Decodes a report of invalid work; undefined for any other call. */
export function invalidWorkOf(
  call: Pick<PendingMessage, "transition"> & { readonly input?: string | undefined },
): InvalidWork | undefined {
  if (!call.transition.startsWith("invalid/")) return undefined;
  // A restored backup entry may hold any JSON.
  const report: unknown = JSON.parse(call.input ?? "null");
  const { name, problem, type, input } = isObject(report) ? report : {};
  if (typeof name !== "string" || typeof problem !== "string") return undefined;
  return {
    isEffect: call.transition === "invalid/effects",
    name,
    problem,
    type: typeof type === "string" ? type : undefined,
    input: input === undefined ? undefined : JSON.stringify(input),
  };
}
