import { getHeapStatistics } from "node:v8";
import { BoundedMap, messageOf } from "@quorate/primitives";
import { type Logger, pino } from "pino";
import { Counter, Registry, collectDefaultMetrics } from "prom-client";
import type { Gateway, GatewayOptions } from "../gateway/api.ts";
import { openGateway } from "../gateway/gateway.ts";
import { loadCertificates } from "../server/certificates.ts";
import type { Listener } from "../server/listener.ts";
import { PeerTunnels } from "../server/peers.ts";
import { Server } from "../server/server.ts";
import { connectCluster } from "./cluster-flags.ts";
import {
  type ServeFlags,
  certificateFilesOf,
  checkAdvertisedUrls,
  compactionOf,
  ignoredVariablesOf,
} from "./serve-flags.ts";

/** Slightly longer than the timeout of a request. */
const shutdownGraceMs = 8_000;
const warningIntervalMs = 5_000;

/** Runs a gateway until SIGTERM or SIGINT. Rejects if it cannot start or continue. */
export async function serve(flags: ServeFlags): Promise<void> {
  const { name, namespace, maxRequestBytes, maxTxnOps } = flags;
  const ignored = ignoredVariablesOf(process.env);
  checkAdvertisedUrls(flags);
  const [files, compaction] = [certificateFilesOf(flags), compactionOf(flags)];
  const [log, registry] = [createLogger(flags), new Registry()];
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 100 });
  if (ignored.length > 0) log.warn(`ignoring ${ignored.join(", ")}; use flags instead of ETCD_* variables`);
  const plaintextUrl = flags.listenClientUrls.find((url) => url.startsWith("http:"));
  if (files.server.cert !== undefined && plaintextUrl !== undefined)
    log.warn(`${plaintextUrl} accepts any client without TLS`);
  const server = new Server({ certificates: loadCertificates(files.server, log), maxRequestBytes, registry, log });
  const peers = new PeerTunnels(loadCertificates(files.peer, log), plaintextUrl === undefined);
  const client = connectCluster(flags);
  const signal = listenForSignals();
  const stopped = Promise.withResolvers<Error | undefined>();
  signal.addEventListener("abort", () => stopped.resolve(undefined));
  let gateway: Gateway | undefined;
  try {
    const urls = await listenInOrder(server.clients, flags.listenClientUrls);
    const metricsUrls = await listenInOrder(server.monitoring, flags.listenMetricsUrls ?? []);
    const clientUrls = flags.advertiseClientUrls ?? urls;
    log.info({ urls, metricsUrls, endpoints: client.endpoints, namespace }, "loading the namespace");
    gateway = await openGateway({
      client,
      namespace,
      name,
      clientUrls,
      peerUrl: clientUrls[0] as string,
      transport: peers.send,
      isCongested: () => server.buffers.isCongested,
      isBuildingResponse: () => server.isBuildingResponse,
      leavesOnStop: flags.leaveOnStop,
      onError: createErrorReporter(log, registry),
      onAlarm: (cause) =>
        cause === undefined ? log.info("alarm NOSPACE cleared") : log.warn(`alarm NOSPACE raised: ${cause}`),
      onFatal: stopped.resolve,
      signal,
      quotaBytes: flags.quotaBackendBytes || undefined,
      maxRequestBytes,
      maxTxnOps,
      compaction,
      progressIntervalMs: flags.watchProgressNotifyInterval ?? flags.experimentalWatchProgressNotifyInterval,
    });
    checkHeapLimit(gateway.metrics.quotaBytes, log);
    server.serve(gateway);
    process.stdout.write(`quorate-etcd is ready at ${urls.join(",")}\n`);
    const fatalError = await stopped.promise;
    if (fatalError !== undefined) throw fatalError;
    log.info("shutting down");
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await server.close(signal.aborted ? shutdownGraceMs : 0);
    await gateway?.close();
    peers.close();
    client.close();
  }
}

async function listenInOrder(listener: Listener, urls: readonly string[]): Promise<readonly string[]> {
  const bound: string[] = [];
  for (const url of urls) bound.push(await listener.listen(url));
  return bound;
}

function checkHeapLimit(quotaBytes: number, log: Logger): void {
  if (getHeapStatistics().heap_size_limit >= quotaBytes) return;
  const setting = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(quotaBytes / 2 ** 20)}`;
  log.warn(`the quota exceeds the heap limit; lower --quota-backend-bytes, or add memory and set ${setting}`);
}

function listenForSignals(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => controller.abort());
  return controller.signal;
}

function createLogger({ name, logLevel: level }: ServeFlags): Logger {
  // A closed pipe or a full disk must not end the process.
  for (const output of [process.stdout, process.stderr]) output.on("error", () => undefined);
  return pino({ level, base: { name }, timestamp: pino.stdTimeFunctions.isoTime }, process.stderr);
}

/** Counts every failure but logs only some, because tasks are retried several times a second. */
function createErrorReporter(log: Logger, registry: Registry): GatewayOptions["onError"] {
  const failures = new Counter({
    name: "quorate_etcd_background_failures_total",
    help: "Failed attempts of background tasks.",
    labelNames: ["task"],
    registers: [registry],
  });
  const quietUntil = new BoundedMap<string, number>(64);
  return (task, error) => {
    failures.inc({ task });
    if (performance.now() < (quietUntil.get(task) ?? 0)) return;
    quietUntil.set(task, performance.now() + warningIntervalMs);
    log.warn({ task }, messageOf(error));
  };
}
