/** Formats a rate with thousands separators, and with one decimal below 10. */
export function rate(value: number): string {
  return grouped(value < 10 ? Number(value.toFixed(1)) : Math.round(value));
}

/** Formats milliseconds with at least three significant digits. */
export function duration(ms: number): string {
  return `${ms >= 100 ? grouped(Math.round(ms)) : ms.toPrecision(3)} ms`;
}

/** Formats a ratio. */
export function times(value: number): string {
  return `${value.toFixed(value < 10 ? 2 : 1)} x`;
}

/** Formats a fraction as a percentage. */
export function percent(value: number): string {
  return `${(value * 100).toFixed(value < 0.1 ? 1 : 0)} %`;
}

function grouped(value: number): string {
  const [whole = "", fraction] = String(value).split(".");
  const groups = whole.replaceAll(/\B(?=(\d{3})+(?!\d))/g, " ");
  return fraction === undefined ? groups : `${groups}.${fraction}`;
}
