import { type Logger, pino } from "pino";
import { type LogLevel, createLogger } from "../base/log.ts";

/** One log entry of an embedded node, as passed to the `log` option of `open()`. */
export interface LogEntry {
  /** The severity of the entry. */
  readonly level: Exclude<LogLevel, "silent">;
  /** The time of the entry, in the format of `Date.prototype.toISOString()`. */
  readonly time: string;
  /** The name of the node. */
  readonly node: string;
  /** The log message. */
  readonly message: string;
  /** Additional structured fields of the entry, such as `err`. */
  readonly [fact: string]: unknown;
}

/** The logging options of `open()`. */
export interface LogOptions {
  readonly log: ((entry: LogEntry) => void) | undefined;
  /** Undefined if the option was omitted. */
  readonly logLevel: LogLevel | undefined;
}

/** Creates the logger of an embedded node, which by default writes warnings and errors to stderr. */
export function createEmbeddedLogger(name: string, { log, logLevel }: LogOptions): Logger {
  if (log === undefined) return createLogger(name, logLevel ?? "warn", "json");
  const write = (line: string): void => {
    try {
      log(JSON.parse(line) as LogEntry);
    } catch {
      // An exception from the application's callback must not interrupt the node.
    }
  };
  const options = {
    level: logLevel ?? "info",
    base: { node: name },
    messageKey: "message",
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: { level: (level: string) => ({ level }) },
  };
  return pino(options, { write });
}
