/** Formats a number with thousands separators, two decimals below 10, and one below 100. */
export function formatNumber(value: number): string {
  const digits = Math.abs(value) < 10 ? 2 : Math.abs(value) < 100 ? 1 : 0;
  return value.toLocaleString("en-US", {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
    signDisplay: "negative",
  });
}

/** Formats a value with the unit that the metric's name ends in. Empty if it was not measured. */
export function formatMetric(name: string, value: number | undefined): string {
  if (value === undefined) return "";
  return formatNumber(value) + (name.endsWith("Ms") ? " ms" : name.endsWith("MiB") ? " MiB" : "");
}
