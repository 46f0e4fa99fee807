const integerFormat = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const decimalFormat = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });

/** Formats a count or rate, with one decimal place below ten. */
export function formatQuantity(value: number): string {
  return (Math.abs(value) < 10 ? decimalFormat : integerFormat).format(value);
}

/** Formats a duration in milliseconds, or in seconds from one second upwards. */
export function formatDuration(seconds: number): string {
  if (seconds === 0) return "0 ms";
  if (seconds >= 1) return `${decimalFormat.format(seconds)} s`;
  const milliseconds = seconds * 1_000;
  if (milliseconds >= 10) return `${integerFormat.format(milliseconds)} ms`;
  return `${milliseconds.toPrecision(2)} ms`;
}

/** Formats a byte count with a binary unit. */
export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  const kibibytes = bytes / 1024;
  return kibibytes < 1024 ? `${decimalFormat.format(kibibytes)} KiB` : `${decimalFormat.format(kibibytes / 1024)} MiB`;
}

/** The time of day, in this machine's time zone. */
export function formatTimeOfDay(atMs: number): string {
  return new Date(atMs).toTimeString().slice(0, 8);
}

/** Formats an elapsed time in whole seconds or minutes. */
export function formatElapsed(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  return seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
}

/** A time relative to now, such as "in 5 min" or "3 h ago". */
export function formatRelativeTime(inMs: number): string {
  const ms = Math.abs(inMs);
  const hours = Math.floor(ms / 3_600_000);
  const text = hours < 2 ? formatElapsed(ms) : hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
  return inMs > 0 ? `in ${text}` : `${text} ago`;
}

/** A value as indented JSON. Undefined becomes the empty string. */
export function formatJsonBlock(value: unknown): string {
  return JSON.stringify(value, undefined, 2) ?? "";
}

/** A value as JSON on one line, abbreviated to `lengthMax` characters. */
export function formatJson(value: unknown, lengthMax: number): string {
  // The spaces let a line wrap between fields.
  return abbreviate(formatJsonBlock(value).replaceAll(/\n */g, " "), lengthMax);
}

/** Cuts a text after `lengthMax` characters, but not inside one, and marks the cut. */
export function abbreviate(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, "")}…`;
}

/** A prefix of a long id. */
export function shortenId(id: string): string {
  return id.length <= 10 ? id : `${id.slice(0, 8)}…`;
}

/** Shortens a formatted ballot to its epoch, counter and a prefix of the proposer id. */
export function shortenBallot(ballot: string): string {
  const [epoch = "", counter = "", ...proposer] = ballot.split(".");
  return `${epoch}.${counter} ${proposer.join(".").slice(0, 4)}`.trim();
}
