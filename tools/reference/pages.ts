import { cliPage, serverFlagsPage } from "./cli.ts";
import { errorsPage } from "./errors.ts";
import { metricsPage } from "./metrics.ts";

/** The generated pages other than the API, by path. */
export const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  "docs/reference/cli.md": cliPage,
  "docs/reference/server-flags.md": serverFlagsPage,
  "docs/reference/errors.md": errorsPage,
  "docs/reference/metrics.md": metricsPage,
};

/** The folder of the lists of exported names. */
export const reportFolder = "api";
