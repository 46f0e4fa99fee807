/** Formats a rate with thousands separators, and with one decimal below 10. */
export function formatRate(value: number): string {
  return groupThousands(value < 10 ? Number(value.toFixed(1)) : Math.round(value));
}

/** Formats milliseconds with at least three significant digits. */
export function formatDuration(ms: number): string {
  return `${ms >= 100 ? groupThousands(Math.round(ms)) : ms.toPrecision(3)} ms`;
}

/** Formats a ratio. */
export function formatRatio(value: number): string {
  return `${value.toFixed(value < 10 ? 2 : 1)} x`;
}

/** Formats a fraction as a percentage. */
export function formatPercent(value: number): string {
  return `${(value * 100).toFixed(value < 0.1 ? 1 : 0)} %`;
}

function groupThousands(value: number): string {
  const [whole = "", fraction] = String(value).split(".");
  const groups = whole.replaceAll(/\B(?=(\d{3})+(?!\d))/g, " ");
  return fraction === undefined ? groups : `${groups}.${fraction}`;
}
