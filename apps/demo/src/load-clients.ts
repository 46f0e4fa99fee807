import { type Client, connect, type QuorateError } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { withTimeout } from "@quorate/harness/wait";
import type { Statistics } from "./statistics.ts";
import { type LoadOptions, runSignOffClient, runIncrements, type SentIncrements } from "./load.ts";

/** The record of the load, for the checks. */
export interface LoadResult {
  readonly sent: readonly SentIncrements[];
  readonly launchedByGeneral: Readonly<Record<string, readonly string[]>>;
  /** Descriptions of the first client errors. */
  readonly errors: readonly string[];
}

/** The clients that generate the load. Each prefers one node and fails over to the others. */
export type LoadClients = ReturnType<typeof createLoadClients>;

/** The last operation may take its full timeout. */
const FINISH_WITHIN_MS = 20_000;
const ERRORS_KEPT_MAX = 50;
/** The timeout of an operation. */
const CLIENT_TIMEOUT_MS = 5_000;

export function createLoadClients(
  cluster: Cluster,
  statistics: Statistics,
  now: () => number,
  counters: readonly string[],
) {
  const stop = new AbortController();
  const errors: string[] = [];
  const generals: Promise<readonly [string, readonly string[]]>[] = [];
  const incrementers: Promise<readonly SentIncrements[]>[] = [];
  const clients: Client[] = [];
  const { promise: unexpectedError, reject } = Promise.withResolvers<never>();
  unexpectedError.catch(() => undefined);

  const options: LoadOptions = {
    statistics,
    now,
    stop: stop.signal,
    onError: (client, error) => {
      if (errors.length < ERRORS_KEPT_MAX) errors.push(formatClientError(client, error, now()));
    },
  };
  const clientFor = (node: string): Client => {
    const client = connect({ endpoints: cluster.endpoints(node), timeoutMs: CLIENT_TIMEOUT_MS, tls: cluster.tls });
    clients.push(client);
    return client;
  };
  const close = (): void => {
    for (const client of clients) client.close();
  };
  const reportRejection = <Result>(work: Promise<Result>): Promise<Result> => {
    work.catch(reject);
    return work;
  };
  return {
    /** Starts a client ("general") that signs off missile launches through this node. */
    addGeneral(general: string, node: string) {
      const play = runSignOffClient(general, clientFor(node), options);
      generals.push(reportRejection(play.then((launched) => [general, launched] as const)));
    },
    /** Starts a client that increments the counters through this node until the load ends. */
    addIncrements(node: string) {
      incrementers.push(reportRejection(runIncrements(`via-${node}`, clientFor(node), counters, options)));
    },
    /** Rejects if a client throws an unexpected error; never resolves. */
    unexpectedError,
    /** Ends the load; resolves when every client has finished its last operation. */
    async finish(): Promise<LoadResult> {
      stop.abort();
      try {
        const all = Promise.all([Promise.all(generals), Promise.all(incrementers)]);
        const [launched, sent] = await withTimeout("the pending operations to finish", FINISH_WITHIN_MS, all);
        return { sent: sent.flat(), launchedByGeneral: Object.fromEntries(launched), errors };
      } finally {
        close();
      }
    },
    /** Ends the load immediately after a failure, and discards the clients' results. */
    abandon() {
      stop.abort();
      close();
    },
  };
}

function formatClientError(client: string, { reason, outcome, message }: QuorateError, atMs: number): string {
  return `${(atMs / 1_000).toFixed(1)} s ${client}: ${message} [${reason}, outcome: ${outcome}]`;
}
