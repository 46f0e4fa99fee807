/** The result of one h2load process, excluding its warm-up. */
export interface H2loadReport {
  readonly perSecond: number;
  readonly requests: number;
  /** Requests that failed, timed out, or got a status other than 2xx. */
  readonly failed: number;
  readonly meanMs: number;
  readonly maxMs: number;
}

/** Parses h2load's output. Throws unless it reports a complete run. */
export function parseH2load(output: string): H2loadReport {
  const finished = /^finished in [\d.]+\w+, ([\d.]+) req\/s/m.exec(output);
  const counts =
    /^requests: (\d+) total, \d+ started, (\d+) done, (\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout/m.exec(
      output,
    );
  const times = /^time for request:\s+(\S+)\s+(\S+)\s+(\S+)\s/m.exec(output);
  if (finished === null || counts === null || times === null) {
    throw new Error(`h2load printed no report:\n${output.slice(-1_000)}`);
  }
  const [, , done, succeeded, failed, errored, timeout] = counts.map(Number);
  const requests = Number(succeeded);
  if (requests === 0) throw new Error(`h2load received no responses:\n${output.slice(-1_000)}`);
  return {
    perSecond: Number(finished[1]),
    requests,
    failed: Math.max(Number(failed) + Number(errored) + Number(timeout), Number(done) - requests),
    maxMs: parseDurationMs(times[2] ?? ""),
    meanMs: parseDurationMs(times[3] ?? ""),
  };
}

/** Combines the reports of concurrent processes. */
export function mergeReports(reports: readonly H2loadReport[]): H2loadReport {
  const sum = (pick: (report: H2loadReport) => number): number =>
    reports.reduce((total, report) => total + pick(report), 0);
  const perSecond = sum((report) => report.perSecond);
  return {
    perSecond,
    requests: sum(({ requests }) => requests),
    failed: sum(({ failed }) => failed),
    meanMs: perSecond === 0 ? 0 : sum(({ meanMs, perSecond }) => meanMs * perSecond) / perSecond,
    maxMs: Math.max(0, ...reports.map(({ maxMs }) => maxMs)),
  };
}

/** Parses an h2load duration, such as 656us, 9.58ms, 1.20s or 1m. */
export function parseDurationMs(text: string): number {
  const [, number, unit = ""] = /^([\d.]+)(us|ms|s|m|h)$/.exec(text) ?? [];
  const factor = { us: 0.001, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }[unit];
  if (number === undefined || factor === undefined)
    throw new Error(`cannot parse the h2load duration ${JSON.stringify(text)}`);
  return Number(number) * factor;
}
