import { renderCliPage, renderServerFlagsPage } from "./cli.ts";
import { renderErrorsPage } from "./errors.ts";
import { renderMetricsPage } from "./metrics.ts";
import { renderRoutesPage } from "./routes.ts";

/** The generated pages other than the API, by path. */
export const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  "docs/reference/cli.md": renderCliPage,
  "docs/reference/server-flags.md": renderServerFlagsPage,
  "docs/reference/errors.md": renderErrorsPage,
  "docs/reference/metrics.md": renderMetricsPage,
  "docs/reference/http-routes.md": renderRoutesPage,
};

/** The folder of the lists of exported names. */
export const reportFolder = "api";
