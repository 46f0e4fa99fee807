import { type Value, describeValue } from "../language/index.ts";
import {
  type Message,
  type Operation,
  agreementVerb,
  summarizeMessage,
  requestNameOf,
  describeSlot,
} from "../world/index.ts";

/** The maximum length of a value in a label. */
const limit = 60;

/** The UI strings for run diagrams and links. */
export const labels = {
  /** Describes a message without its sender and recipient. */
  message: summarizeMessage as (message: Message) => string,
  called: ({ key, action, message }: Operation): string =>
    `calls ${action}(${describeValue(message, limit)}) on ${key}`,
  returned: ({ result }: Operation): string => `receives ${describeValue(result, limit)}`,
  decided: {
    quorum: (handler: string, names: readonly string[]): string =>
      `a quorum ${agreementVerb(handler)}: ${names.join(", ")}`,
    refused: (handler: string, names: readonly string[]): string =>
      `no quorum for ${requestNameOf(handler)}: refused by ${names.join(", ")}`,
    "gave-up": (handler: string, names: readonly string[]): string =>
      `${requestNameOf(handler)} times out, ${names.length === 0 ? "no responses" : `responses from ${names.join(", ")}`}`,
  },
  wrote: (key: string, slot: Value): string => `writes ${key}: ${describeSlot(slot, limit)}`,
  crashed: "crashes",
  restarted: { kept: "restarts with its disk", wiped: "restarts with an empty disk", process: "restarts" },
  started: "starts",
  ended: "finishes",
  failed: (message: string): string => `fails: ${message}`,
  link: {
    damaged: "the link is damaged: it was truncated or modified",
    tooManySteps: "the run in the link exceeds the size limit",
    version: (version: string): string => `the link must have format version 1, got ${version}`,
    preset: (id: string): string => `the link refers to an unknown example, "${id}"`,
    otherPreset: (id: string): string => `the link was made with a different version of the example "${id}"`,
    wrong: (what: string, found: unknown): string => `the link is invalid: ${what} is ${previewJson(found)}`,
  },
} as const;

function previewJson(found: unknown): string {
  const text = JSON.stringify(found) ?? typeof found;
  return text.length > limit ? `${text.slice(0, limit)}…` : text;
}
