import { getHeapStatistics } from "node:v8";
import { BoundedMap, messageOf } from "@quorate/primitives";
import type { Logger } from "pino";
import { Counter, Registry, collectDefaultMetrics } from "prom-client";
import type { Gateway, GatewayOptions } from "../gateway/api.ts";
import { openGateway } from "../gateway/gateway.ts";
import { RecoveryRefusal } from "../gateway/recovery.ts";
import { StartRefusal } from "../member/settings.ts";
import { loadCertificates } from "../server/certificates.ts";
import type { Listener } from "../server/listener.ts";
import { PeerTunnels } from "../server/peers.ts";
import { Server } from "../server/server.ts";
import { parseTlsPolicy } from "../server/tls-policy.ts";
import { connectCluster } from "./cluster-flags.ts";
import { Lifetime } from "./lifetime.ts";
import {
  type GatewayCertificateFiles,
  type ServeFlags,
  certificateFilesOf,
  checkAdvertisedUrls,
  compactionOf,
  ignoredVariablesOf,
  isLoopback,
} from "./serve-flags.ts";

/** Slightly longer than the timeout of a request. */
const shutdownGraceMs = 8_000;
const warningIntervalMs = 5_000;

/** The cluster behind a gateway. */
interface Backend extends Pick<GatewayOptions, "client" | "membership" | "memberId"> {
  readonly nodeMetrics?: () => Promise<string>;
}

/** Runs a standalone gateway until SIGTERM or SIGINT. Rejects if it cannot start or continue. */
export async function serve(flags: ServeFlags): Promise<void> {
  const [ignored, files] = [ignoredVariablesOf(process.env), certificateFilesOf(flags)];
  const [client, lifetime] = [connectCluster(flags), new Lifetime(flags)];
  if (ignored.length > 0)
    lifetime.log.warn(
      `ignoring ${ignored.join(", ")}; use flags instead of ETCD_* variables, or pass --data-dir to run a member`,
    );
  lifetime.log.info({ endpoints: client.endpoints }, "running as a standalone gateway");
  await runGateway(flags, files, lifetime, () => Promise.resolve({ client })).finally(() => client.close());
}

/** Listens, opens the backend, and serves until the lifetime ends. */
export async function runGateway(
  flags: ServeFlags,
  files: GatewayCertificateFiles,
  lifetime: Lifetime,
  openBackend: () => Promise<Backend>,
): Promise<void> {
  const { namespace, maxRequestBytes } = flags;
  const { log, signal } = lifetime;
  checkAdvertisedUrls(flags);
  const [settings, tlsPolicy, registry] = [gatewaySettingsOf(flags), parseTlsPolicy(flags), new Registry()];
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 100 });
  const plaintextUrl = flags.listenClientUrls.find((url) => url.startsWith("http:"));
  if (files.server.cert !== undefined && plaintextUrl !== undefined)
    log.warn(`${plaintextUrl} accepts any client without TLS`);
  let backend: Backend | undefined;
  let gateway: Gateway | undefined;
  const tls = { certificates: loadCertificates(files.server, log), tlsPolicy, trustsCommonNames: flags.clientCertAuth };
  const nodeMetrics = async (): Promise<string> => (await backend?.nodeMetrics?.()) ?? "";
  const server = new Server({ ...tls, maxRequestBytes, registry, nodeMetrics, log });
  const peers = new PeerTunnels(loadCertificates(files.peer, log), plaintextUrl === undefined, tlsPolicy);
  try {
    const urls = await listenInOrder(server.clients, flags.listenClientUrls);
    const metricsUrls = await listenInOrder(server.monitoring, flags.listenMetricsUrls ?? []);
    const clientUrls = flags.advertiseClientUrls ?? urls;
    backend = await openBackend();
    log.info({ urls, metricsUrls, namespace }, "loading the namespace");
    gateway = await openGateway({
      ...settings,
      ...backend,
      clientUrls,
      // etcd's configurations often list a loopback URL first. The ID of a standalone gateway depends on its first.
      peerUrl: (backend.membership && clientUrls.find((url) => !isLoopback(url))) ?? (clientUrls[0] as string),
      transport: peers.send,
      isCongested: () => server.buffers.isCongested,
      isBuildingResponse: () => server.isBuildingResponse,
      onError: createErrorReporter(log, registry),
      onAlarm: (cause) =>
        cause === undefined ? log.info("alarm NOSPACE cleared") : log.warn(`alarm NOSPACE raised: ${cause}`),
      onRecovery: (message) => log.warn(message),
      onFatal: lifetime.stop,
      signal,
    });
    checkHeapLimit(gateway.metrics.quotaBytes, log);
    server.serve(gateway);
    process.stdout.write(`quorate-etcd is ready at ${urls.join(",")}\n`);
    await lifetime.stopped;
    log.info("shutting down");
  } catch (error) {
    if (!signal.aborted) throw error instanceof RecoveryRefusal ? new StartRefusal(error.message) : error;
  } finally {
    await server.close(signal.aborted && lifetime.failure === undefined ? shutdownGraceMs : 0);
    await gateway?.close();
    peers.close();
  }
  if (lifetime.failure !== undefined) throw lifetime.failure;
}

function gatewaySettingsOf(flags: ServeFlags) {
  const { name, namespace, maxRequestBytes, maxTxnOps, authTokenTtl } = flags;
  return {
    name,
    namespace,
    maxRequestBytes,
    maxTxnOps,
    acceptedLosses: flags.unsafeAcceptLoss,
    leavesOnStop: flags.leaveOnStop,
    quotaBytes: flags.quotaBackendBytes || undefined,
    compaction: compactionOf(flags),
    progressIntervalMs: flags.watchProgressNotifyInterval ?? flags.experimentalWatchProgressNotifyInterval,
    tokenTtlMs: authTokenTtl ? authTokenTtl * 1_000 : undefined,
  } satisfies Partial<GatewayOptions>;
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
