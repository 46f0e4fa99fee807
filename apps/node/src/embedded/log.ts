import { type Logger, pino } from "pino";
import { type LogLevel, createLogger } from "../base/log.ts";

/** One line of a node's log. */
export interface LogEntry {
  readonly level: Exclude<LogLevel, "silent">;
  /** As in `toISOString()`. */
  readonly time: string;
  readonly node: string;
  readonly message: string;
  /** Facts of this line, such as `err`. */
  readonly [fact: string]: unknown;
}

/** What a program may say of its node's log: a level, for lines on stderr, or a function that gets them. */
export interface LogOptions {
  readonly log: ((entry: LogEntry) => void) | undefined;
  /** As given; undefined if it was not. */
  readonly logLevel: LogLevel | undefined;
}

/** The log of a node in somebody's program: silent unless that says otherwise. */
export function embeddedLogger(name: string, { log, logLevel }: LogOptions): Logger {
  if (log === undefined && logLevel !== undefined) return createLogger(name, logLevel, "json");
  const write = (line: string): void => {
    try {
      log?.(JSON.parse(line) as LogEntry);
    } catch {
      // It was called from the midst of the node, which has to go on.
    }
  };
  const options = {
    level: logLevel ?? (log === undefined ? "silent" : "info"),
    base: { node: name },
    messageKey: "message",
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: { level: (level: string) => ({ level }) },
  };
  return pino(options, { write });
}
