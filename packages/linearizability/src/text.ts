const lengthMax = 200;

/** Formats any value as a short string, using JSON if possible. */
export function formatValue(value: unknown): string {
  let text: string | undefined;
  try {
    text = JSON.stringify(value);
  } catch {
    // JSON cannot represent a cycle or a bigint.
  }
  return truncate(text ?? String(value));
}

/** Truncates a string to fit on a line. */
export function truncate(text: string): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
