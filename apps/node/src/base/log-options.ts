// These options are separate from the logger, so that client subcommands do not load pino.

/** The values of `--log-level`. */
export const logLevels = ["fatal", "error", "warn", "info", "debug", "trace", "silent"] as const;
export type LogLevel = (typeof logLevels)[number];

/** The values of `--log-format`. */
export const logFormats = ["json", "console"] as const;
export type LogFormat = (typeof logFormats)[number];
