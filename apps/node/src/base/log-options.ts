// Separate from the logger, so that client subcommands do not load pino.

/** What `--log-level` accepts. */
export const logLevels = ["fatal", "error", "warn", "info", "debug", "trace", "silent"] as const;
export type LogLevel = (typeof logLevels)[number];

/** What `--log-format` accepts. */
export const logFormats = ["json", "console"] as const;
export type LogFormat = (typeof logFormats)[number];
