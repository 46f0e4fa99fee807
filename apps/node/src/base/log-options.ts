// Apart from the logger, whose library the client's verbs do without.

/** What `--log-level` accepts. */
export const logLevels = ["fatal", "error", "warn", "info", "debug", "trace", "silent"] as const;
export type LogLevel = (typeof logLevels)[number];

/** What `--log-format` accepts. */
export const logFormats = ["json", "console"] as const;
export type LogFormat = (typeof logFormats)[number];
