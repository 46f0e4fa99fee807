import { parseEffectChanges } from "./effects.ts";
import { isObject, isRecord } from "./fields.ts";
import { encodeJson } from "./json.ts";
import { type MachineNames, checkName } from "./names.ts";
import { type SentMessage, parseMessages } from "./send.ts";
import { describeThrown, truncateMessage } from "./text.ts";

// Deployed code may return unrelated data in `effects` or `send`, so such a result cannot be rejected. Each
// object in such a field is reported to the node instead, which lists it as a failure (R35).

type Field = "effects" | "send" | "alarms";

/** A larger value is omitted from its report, so that it does not push the transition over the limits of the outbox. */
const valueLengthMax = 16 * 1024;
const nameLengthMax = 512;

/**
 * Returns a report for each object in a field that was not parsed. A report has the form of a message from the instance
 * to itself. Its transition contains "/", so no machine has it, and every release lists the message as a failure.
 */
export function reportInvalidWork(field: Field, value: unknown, machine: MachineNames, id: string): SentMessage[] {
  return entriesOf(field, value)
    .filter(([, item]) => isRecord(item))
    .map(([name, item]) => {
      const problem = truncateMessage(describeProblem(field, value, [name, item], machine));
      const given = field === "effects" && isObject(item) && "input" in item ? item["input"] : item;
      const encoded = encodeJson(given ?? null, "input");
      const isKept = encoded.kind === "ok" && encoded.text.length <= valueLengthMax;
      const content = isKept && { type: validTypeOf(item), input: JSON.parse(encoded.text) as unknown };
      const input = JSON.stringify({ name: name.slice(0, nameLengthMax), problem, ...content });
      return { machine: machine.name, id, transition: `invalid/${field}`, input };
    });
}

function entriesOf(field: Field, value: unknown): (readonly [string, unknown])[] {
  if (!isRecord(value)) return [];
  if (value instanceof Map) return [...value].map(([name, item]) => [String(name), item]);
  if (value instanceof Set) return Object.entries([...value]);
  const label = value[field === "effects" ? "type" : "transition"];
  return typeof label === "string" ? [[label, value]] : Object.entries(value);
}

function describeProblem(field: Field, all: unknown, entry: readonly [string, unknown], machine: MachineNames): string {
  try {
    if (field === "send") parseMessages(all, machine);
    else if (field === "effects") parseEffectChanges(Object.fromEntries([entry]), machine);
  } catch (error) {
    return describeThrown(error);
  }
  return `${field} must be a plain object that maps names to ${field}`;
}

function validTypeOf(item: unknown): string | undefined {
  try {
    return checkName("type", Object(item).type);
  } catch {
    return undefined;
  }
}
