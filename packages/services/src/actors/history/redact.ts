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
