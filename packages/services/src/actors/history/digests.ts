import { createHash } from "node:crypto";
import type { HistoryEntry, HistoryOptions, StartedEffect, TransitionRun } from "@quorate/machine";
import { type Redaction, type Secrets, type Sources, redactJson, redactText, secretsIn } from "./redact.ts";
import { withoutInlineSource } from "./xstate.ts";

// Hashes with which a replay compares the output and the work of a transition (R40). The values themselves would enlarge
// every write, and would show all readers what only the caller or a worker has received.

type Applied = Extract<TransitionRun, { readonly kind: "applied" }>;
type Digests = NonNullable<HistoryEntry["digests"]>;
type Part = Exclude<keyof Digests, "masked">;

const parts: readonly Part[] = ["output", "alarms", "send", "effects", "keepResultMs"];
const digestLength = 8;

/**
 * `sources` are what the transition received: its input, its state and the `meta` of its effect. `receivers` is the
 * redaction of the machines to which it sends messages. Never throws.
 */
export function digestResult(
  result: Applied,
  sources: Sources,
  options: Redaction,
  receivers: HistoryOptions,
): Digests {
  const { redact = false, values: known = [] } = options;
  try {
    const names = typeof redact === "boolean" ? [] : redact;
    const received = secretsIn(sources, names);
    // The mask would not tell several values of one field apart.
    const secrets = new Map([...received].filter(([, values]) => values.size === 1));
    const digests = [...partsOf(result)].map(([part, value]) => {
      const text = canonicalize(value, secrets);
      // A card number can be recovered from its hash by trying all of them.
      const isSecret =
        redact === true ||
        // It may encode the value in any way, and unlike work it is never listed.
        (part === "output" && (received.size > 0 || known.length > 0)) ||
        (part === "send" && redactJson(text, receivers) !== text) ||
        secretsIn([text], names).size > 0 ||
        redactText(text, [...sources, result.state], options) !== text;
      return [part, isSecret ? null : hash(text)] as const;
    });
    return { ...Object.fromEntries(digests), ...(secrets.size > 0 && { masked: [...secrets.keys()] }) };
  } catch {
    // A value is nested too deeply.
    return Object.fromEntries(parts.map((part) => [part, null]));
  }
}

/** Returns the parts of a result that do not match their digests, with their values, and those that have no digest. */
export function compareDigests(
  digests: Digests,
  result: Applied,
  sources: Sources,
): { readonly different: readonly (readonly [Part, unknown])[]; readonly withheld: readonly Part[] } {
  const [values, secrets] = [partsOf(result), secretsIn(sources, digests.masked ?? [])];
  const digestOf = (part: Part) => (values.has(part) ? hash(canonicalize(values.get(part), secrets)) : undefined);
  return {
    different: parts
      .filter((part) => digests[part] !== null && digests[part] !== digestOf(part))
      .map((part) => [part, values.get(part)]),
    withheld: parts.filter((part) => digests[part] === null),
  };
}

/** The nonempty parts of a result, with their JSON texts parsed. */
function partsOf({ output, alarms = {}, send = [], effects = {}, keepResultMs }: Applied): ReadonlyMap<Part, unknown> {
  const values = new Map<Part, unknown>();
  if (output !== "null") values.set("output", JSON.parse(output));
  if (keepResultMs !== undefined) values.set("keepResultMs", keepResultMs);
  // A new version of the receiver does not change what the sender does.
  if (send.length > 0)
    values.set(
      "send",
      send.map((message) => ({ ...parseFields(message), version: undefined })),
    );
  for (const [part, named] of [
    ["alarms", alarms],
    ["effects", effects],
  ] as const) {
    const entries = Object.entries<Item | null>(named).map(([name, item]) => [name, item && parseFields(item)]);
    if (entries.length > 0) values.set(part, Object.fromEntries(entries));
  }
  return values;
}

type Item = Partial<Pick<StartedEffect, "type" | "input" | "meta" | "timeoutMs" | "ifPending">>;

function parseFields(item: Item): object {
  const [input, meta] = [item.input, item.meta].map((json): unknown => json && JSON.parse(json));
  // Stored digests were computed with a default timeout of 30 s, and without `ifPending: "replace"`.
  const timeoutMs = (item.timeoutMs ?? 0) > 24 * 60 * 60_000 ? 30_000 : item.timeoutMs;
  const ifPending = item.ifPending === "keep" ? item.ifPending : undefined;
  return { ...item, input: withoutInlineSource(item.type, input), meta, timeoutMs, ifPending };
}

/**
 * Encodes a value with sorted keys. A redacted field that has the value that the transition received is masked, so that
 * a replay with a substitute gives the same text.
 */
function canonicalize(root: unknown, secrets: Secrets): string {
  const mask = ([name, value]: [string, unknown]): [string, unknown] =>
    secrets.get(name)?.has(JSON.stringify(value)) === true ? [`${name}?`, true] : [name, value];
  return JSON.stringify(root, (_, value: unknown) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(
      Object.entries(value)
        .map(mask)
        .toSorted(([one], [other]) => (one < other ? -1 : 1)),
    );
  });
}

function hash(text: string): string {
  return createHash("sha256").update(text).digest("base64url").slice(0, digestLength);
}
