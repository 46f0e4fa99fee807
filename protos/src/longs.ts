/**
 * Converts a decoded uint64, which is a decimal string, to a number. Returns undefined above 2^53 - 1 instead of
 * rounding; reject the message in that case.
 */
export function safeInteger(received: string): number | undefined {
  const value = Number(received);
  return received !== "" && Number.isSafeInteger(value) ? value : undefined;
}
