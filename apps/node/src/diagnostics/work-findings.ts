import type { CallOptions, Client } from "@quorate/client";
import { pluralize } from "../base/text.ts";
import { isQuorateError } from "./client-errors.ts";
import type { Finding } from "./finding.ts";

/** Counting stops here, so that a large backlog does not delay the diagnosis. */
const limit = 100;

/**
 * Reports failed and held background work of the instances that the caller may read. The findings are only notes,
 * because an application's problem does not make the cluster unhealthy.
 */
export async function diagnoseWork({ failures, instances }: Client, options: CallOptions): Promise<readonly Finding[]> {
  const list = (condition: "retrying" | "paused") => instances.list({ ...options, condition, limit });
  const findings = await Promise.all([
    reportCount(
      "failures",
      "unresolved failure",
      failures.list({ ...options, limit }),
      "`quorate failures list` shows the causes; then run `quorate failures retry ID` or `quorate failures discard ID`",
    ),
    reportCount(
      "retrying",
      "retrying instance",
      list("retrying"),
      "`quorate instances list retrying` shows the causes; `quorate instances retry-effect MACHINE ID EFFECT` ends a backoff",
    ),
    reportCount(
      "paused",
      "paused instance",
      list("paused"),
      "`quorate instances list paused` shows them; `quorate instances resume MACHINE ID` ends a pause",
    ),
  ]);
  return findings.flat();
}

async function reportCount(
  check: string,
  noun: string,
  entries: AsyncIterable<unknown>,
  todo: string,
): Promise<readonly Finding[]> {
  const note = { urgency: "note", about: "cluster", check } as const;
  let count = 0;
  try {
    for await (const _ of entries) count++;
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    // A user who may read no instance has nothing to report.
    if (error.reason === "PERMISSION_DENIED") return [];
    return [{ ...note, found: `cannot list the ${noun}s: ${error.message}` }];
  }
  return count === 0
    ? []
    : [{ ...note, found: `${count === limit ? "at least " : ""}${pluralize(count, noun)}`, todo }];
}
