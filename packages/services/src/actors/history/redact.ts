import type { HistoryOptions } from "@quorate/machine";

/** Returns the JSON without the values that must not be recorded, or undefined if none of it may be. Never throws. */
export function redactJson(json: string | undefined, { redact = false }: HistoryOptions): string | undefined {
  if (json === undefined || redact === true) return undefined;
  if (redact === false) return json;
  let isChanged = false;
  const replace = (name: string, value: unknown): unknown => {
    if (!redact.includes(name)) return value;
    isChanged = true;
    return "[redacted]";
  };
  try {
    const redacted = JSON.stringify(JSON.parse(json), replace);
    return isChanged ? redacted : json;
  } catch {
    // The value is nested too deeply.
    return undefined;
  }
}

/** Whether the earlier state has a value in a redacted field that the later one lacks. A delta would preserve it. */
export function erasesSecret(before: string, after: string, { redact = false }: HistoryOptions): boolean {
  if (typeof redact === "boolean" || !redact.some((name) => before.includes(`${JSON.stringify(name)}:`))) return false;
  try {
    const kept = secretsIn(after, redact);
    return [...secretsIn(before, redact)].some((secret) => !kept.has(secret));
  } catch {
    return true;
  }
}

function secretsIn(json: string, names: readonly string[]): ReadonlySet<string> {
  const secrets = new Set<string>();
  JSON.stringify(JSON.parse(json), (name, value: unknown) => {
    if (!names.includes(name)) return value;
    if (value !== null && value !== "") secrets.add(JSON.stringify(value));
    return undefined;
  });
  return secrets;
}
