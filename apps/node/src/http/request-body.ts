import { nearestName } from "@quorate/primitives";
import { cutText } from "@quorate/protos/contract";
import { invalidArgument, parseJson } from "@quorate/services/internal";
import * as v from "valibot";
import { memoryLimitBytes } from "../base/memory-limit.ts";

/** A request body: its entry in the OpenAPI document, and its parser. */
export interface Body<Content> {
  /** Undefined for raw bytes. */
  readonly json?: { readonly schema: v.GenericSchema; readonly example: object };
  readonly read: (bytes: Uint8Array) => Content;
}

/** A body that is stored as it is. */
export const rawBody: Body<Uint8Array> = { read: (bytes) => bytes };

/** A parsed element takes up to 64 bytes, so one body takes at most a sixteenth of the memory. */
const affordableElements = Math.floor(memoryLimitBytes() / 1024);

const utf8 = new TextDecoder("utf-8", { fatal: true });

/** Parses a body as JSON. Throws INVALID_ARGUMENT. */
export function parseJsonBody(bytes: Uint8Array, elementsMax: number = Number.POSITIVE_INFINITY): unknown {
  let text: string;
  try {
    text = utf8.decode(bytes);
  } catch {
    throw invalidArgument("body", "the request body must be valid UTF-8");
  }
  return parseJson("body", text, Math.min(elementsMax, affordableElements));
}

/** A JSON object with these fields and no others. An empty body counts as `{}`. Errors quote the example. */
export function defineJsonBody<Fields extends v.ObjectEntries>(
  fields: Fields,
  example: object,
): Body<v.InferOutput<v.StrictObjectSchema<Fields, undefined>>> {
  const schema = v.strictObject(fields);
  const read = (bytes: Uint8Array): v.InferOutput<typeof schema> => {
    // An issue for every element of a long array would exhaust the heap.
    const parsed = v.safeParse(schema, bytes.length === 0 ? {} : parseJsonBody(bytes), { abortEarly: true });
    if (parsed.success) return parsed.output;
    const [issue] = parsed.issues;
    // Every interface reports a TTL that is out of range under the field `ttl`.
    const field = issue.path?.[0].key === "ttlMs" && issue.type.endsWith("_value") ? "ttl" : "body";
    const isUnknown = issue.expected === "never" && issue.path?.length === 1;
    const nearest = isUnknown ? nearestName(String(issue.input), Object.keys(fields)) : undefined;
    const guess = nearest === undefined ? "" : ` (did you mean "${nearest}"?)`;
    throw invalidArgument(field, `${describeIssue(issue)}${guess}; example: ${JSON.stringify(example)}`);
  };
  return { json: { schema, example }, read };
}

function describeIssue({ path, type, expected, received }: v.BaseIssue<unknown>): string {
  if (path === undefined) return `the request body must be a JSON object, got ${cutText(received, 100)}`;
  const field = JSON.stringify(cutText(path.map(({ key }) => String(key)).join("."), 100));
  if (type === "strict_object" && expected === "Object")
    return `${field} must be an object, got ${cutText(received, 100)}`;
  if (type === "strict_object") return `${field} is ${expected === "never" ? "not a known field" : "required"}`;
  const bound = type === "min_value" ? "at least" : "at most";
  const requirement = type.endsWith("_value")
    ? `${bound} ${expected?.slice(2)}`
    : `${type === "integer" || type === "array" ? "an" : "a"} ${type}`;
  return `${field} must be ${requirement}, got ${cutText(received, 100)}`;
}
