import { escapeLines } from "@quorate/primitives";
import { type DestinationStream, type Logger as ProcessLogger, pino } from "pino";
import { LogWriter } from "./log-writer.ts";
import type { LogFormat, LogLevel } from "./log-options.ts";

export { type LogFormat, type LogLevel, logFormats, logLevels } from "./log-options.ts";
export type { Logger } from "@quorate/services/internal";
/** A {@link Logger} with everything else that pino offers, such as the level `fatal`. */
export type { ProcessLogger };

/** Shared by all loggers of the process, so that their lines do not interleave. */
let stderr: LogWriter | undefined;

/**
 * Creates a logger on stderr; stdout is reserved for the ready line. A full or closed stderr neither blocks nor ends
 * the process.
 */
export function createLogger(
  name: string,
  level: LogLevel,
  format: LogFormat,
  nameField: string = "node",
): ProcessLogger {
  const lines = (stderr ??= openStderr((lost) =>
    log.warn(`dropped ${lost} log lines because stderr was not writable`),
  ));
  const target: DestinationStream = {
    write: (line) => lines.write(escapeLines(format === "json" ? line : formatConsoleLine(line))),
  };
  const log = pino(
    { level, base: { [nameField]: name }, timestamp: () => `,"time":"${new Date().toISOString()}"` },
    target,
  );
  return log;
}

function openStderr(onLost: (lines: number) => void): LogWriter {
  const lines = new LogWriter(2, onLost);
  process.on("exit", () => lines.flushAtExit());
  return lines;
}

/** Replaces the listener with which Node.js prints warnings as plain text, which would corrupt a JSON log. */
export function logProcessWarnings(log: ProcessLogger): void {
  // With --no-warnings there is no listener.
  if (process.listenerCount("warning") === 0) return;
  process.removeAllListeners("warning");
  process.on("warning", (warning) => log.warn({ err: warning }, `${warning.name}: ${warning.message}`));
}

/** Resolves when the log is flushed, or cannot be. */
export async function flushLog(): Promise<void> {
  await stderr?.flush();
}

/** Formats a JSON record for the console: time, level, message, then the remaining fields as `key=value`. */
export function formatConsoleLine(record: string): string {
  const { level, time, msg, node, err, ...fields } = JSON.parse(record) as Record<string, unknown>;
  // A message may quote a user, whose text must not start a line of its own.
  const message = typeof msg === "string" ? msg.replaceAll("\n", "\\n") : "";
  const clock = String(time).slice(11, 23);
  const rest = Object.entries(fields)
    .map(([key, value]) => ` ${key}=${formatField(value)}`)
    .join("");
  return `${clock} ${levelName(level).padEnd(5)} ${formatField(node)}: ${message}${rest}${formatStack(err)}\n`;
}

function levelName(level: unknown): string {
  return (pino.levels.labels[Number(level)] ?? String(level)).toUpperCase();
}

function formatField(value: unknown): string {
  return typeof value === "string" && /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);
}

function formatStack(error: unknown): string {
  if (typeof error !== "object" || error === null) return "";
  const { stack, message } = error as { stack?: unknown; message?: unknown };
  return `\n  ${String(stack ?? message).replaceAll("\n", "\n  ")}`;
}
