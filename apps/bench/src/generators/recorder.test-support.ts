import type { LoadReport } from "./load.ts";

/** The report of a load with a single interval. */
export function getSingleReport(reports: readonly LoadReport[]): LoadReport {
  const [report] = reports;
  if (report === undefined || reports.length > 1) throw new Error(`${reports.length} reports`);
  return report;
}
