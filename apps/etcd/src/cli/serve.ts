import { MetricRegistry, encodeGatewayReport } from "@quorate/node/internal";
import { waitForPipes } from "@quorate/client/tls";
import {
  ampleMemoryBytes,
  checkHeapSettings,
  collectUnusedBuffers,
  processMemoryBytes,
  shrinkWhenIdle,
} from "@quorate/node/memory";
import { mapConcurrently } from "@quorate/primitives";
import type { Logger } from "pino";
import { collectDefaultMetrics } from "prom-client";
import type { Gateway, GatewayOptions } from "../gateway/api.ts";
import { ExposureRefusal } from "../gateway/auth/port-guard.ts";
import { ignoreOlderCluster, sealNamespace } from "../gateway/auth/seal.ts";
import { openGateway } from "../gateway/gateway.ts";
import { RecoveryRefusal } from "../gateway/recovery.ts";
import { StartRefusal } from "../member/settings.ts";
import { loadCertificates } from "../server/certificates.ts";
import { PeerTunnels } from "../server/peers.ts";
import { Server } from "../server/server.ts";
import { parseTlsPolicy } from "../server/tls-policy.ts";
import { connectCluster } from "./cluster-flags.ts";
import { gatewayHeapBytes, gatewayHeapProfile } from "./heap.ts";
import { Lifetime } from "./lifetime.ts";
import { type MemoryBudget, divideMemory, findMemoryShortage, measureSpareBytes } from "./memory-budget.ts";
import { TaskFailures, findResourceProblems } from "./problems.ts";
import {
  type GatewayCertificateFiles,
  type ServeFlags,
  certificateFilesOf,
  checkAdvertisedUrls,
  compactionOf,
  findExposedUrl,
  ignoredVariablesOf,
} from "./serve-flags.ts";

/** Slightly longer than the timeout of a request. */
const shutdownGraceMs = 8_000;

/** The cluster behind a gateway. */
interface Backend extends Pick<GatewayOptions, "client" | "membership" | "memberId" | "closeNativePorts"> {
  readonly nodeMetrics?: () => Promise<string>;
  /** Selects the URL to which other gateways forward writes. By default, it is the first client URL. */
  readonly forwardingUrlOf?: (clientUrls: readonly string[]) => string;
}

/** Runs a standalone gateway until SIGTERM or SIGINT. Rejects if it cannot start or continue. */
export async function serve(flags: ServeFlags): Promise<void> {
  const [ignored, files] = [ignoredVariablesOf(process.env), certificateFilesOf(flags)];
  checkAdvertisedUrls(flags);
  const budget = divideMemory(processMemoryBytes(), "standalone");
  await waitForPipes([files.server, files.peer].flatMap(({ cert, key, ca, crl }) => [cert, key, ca, crl]));
  const [client, lifetime] = [await connectCluster(flags), new Lifetime(flags)];
  if (ignored.length > 0)
    lifetime.log.warn(
      `ignoring ${ignored.join(", ")}; use flags instead of ETCD_* variables, or pass --data-dir to run a member`,
    );
  lifetime.log.info({ endpoints: client.endpoints }, "running as a standalone gateway");
  const closeNativePorts = (isClosed: boolean) =>
    sealNamespace(client, flags.namespace, isClosed).catch(ignoreOlderCluster);
  await runGateway(flags, files, budget, lifetime, () => Promise.resolve({ client, closeNativePorts })).finally(() =>
    client.close(),
  );
}

/** Listens, opens the backend, and serves until the lifetime ends. */
export async function runGateway(
  flags: ServeFlags,
  files: GatewayCertificateFiles,
  budget: MemoryBudget,
  lifetime: Lifetime,
  openBackend: () => Promise<Backend>,
): Promise<void> {
  const { namespace, maxRequestBytes, maxTxnOps } = flags;
  const { log, signal } = lifetime;
  const settings = gatewaySettingsOf(flags, budget);
  const tlsPolicy = parseTlsPolicy(flags);
  const registry = new MetricRegistry();
  const failures = new TaskFailures(log, registry);
  watchMemory(budget, log);
  if (settings.quotaBytes !== undefined) checkQuota(budget, settings.quotaBytes, log);
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 100 });
  const plaintextUrl = flags.listenClientUrls.find((url) => url.startsWith("http:"));
  if (files.server.cert !== undefined && plaintextUrl !== undefined)
    log.warn(`${plaintextUrl} accepts any client without TLS`);
  let backend: Backend | undefined;
  let gateway: Gateway | undefined;
  const tls = { certificates: loadCertificates(files.server, log), tlsPolicy, trustsCommonNames: flags.clientCertAuth };
  const nodeMetrics = async (): Promise<string> => (await backend?.nodeMetrics?.()) ?? "";
  const ports = {
    ...tls,
    connectionsMax: budget.connections,
    windowBytesMax: 2 * budget.bufferedBytes,
    streamsMax: budget.calls,
  };
  const server = new Server({ ...ports, maxRequestBytes, maxTxnOps, limits: budget, registry, nodeMetrics, log });
  const peers = new PeerTunnels(loadCertificates(files.peer, log), plaintextUrl === undefined, tlsPolicy);
  try {
    const urls = await mapConcurrently(flags.listenClientUrls, 1, (url) => server.clients.listen(url));
    const metricsUrls = await mapConcurrently(flags.listenMetricsUrls ?? [], 1, (url) => server.monitoring.listen(url));
    const clientUrls = flags.advertiseClientUrls ?? urls;
    backend = await openBackend();
    log.info({ urls, metricsUrls, namespace }, "loading the namespace");
    gateway = await openGateway({
      ...settings,
      ...backend,
      clientUrls,
      peerUrl: backend.forwardingUrlOf?.(clientUrls) ?? (clientUrls[0] as string),
      transport: peers.send,
      isCongested: () => server.buffers.isCongested,
      onError: (task, error) => failures.record(task, error),
      async report() {
        const problems = [...(await findResourceProblems(gateway, budget)), ...failures.problems];
        return encodeGatewayReport({ name: flags.name, wallMs: Date.now(), problems });
      },
      onAlarm: (cause) =>
        cause === undefined ? log.info("alarm NOSPACE cleared") : log.warn(`alarm NOSPACE raised: ${cause}`),
      onRecovery: (message) => log.warn(message),
      onFatal: lifetime.stop,
      signal,
    });
    log.info({ quotaBytes: gateway.metrics.quotaBytes }, "loaded the namespace");
    server.serve(gateway);
    lifetime.announceReady(`at ${urls.join(",")}`);
    await lifetime.stopped;
    log.info("shutting down");
  } catch (error) {
    const isRefusal = error instanceof RecoveryRefusal || error instanceof ExposureRefusal;
    if (!signal.aborted) throw isRefusal ? new StartRefusal(error.message) : error;
  } finally {
    await server.close(signal.aborted && lifetime.failure === undefined ? shutdownGraceMs : 0);
    await gateway?.close();
    peers.close();
  }
  if (lifetime.failure !== undefined) throw lifetime.failure;
}

function gatewaySettingsOf(flags: ServeFlags, budget: MemoryBudget) {
  const { name, namespace, maxRequestBytes, maxTxnOps, authTokenTtl } = flags;
  return {
    name,
    namespace,
    maxRequestBytes,
    maxTxnOps,
    requiresCertificates: flags.trustedCaFile !== undefined,
    exposedUrl: findExposedUrl(flags),
    acceptedLosses: flags.unsafeAcceptLoss,
    leavesOnStop: flags.leaveOnStop,
    quotaBytes: flags.quotaBackendBytes || undefined,
    memory: { capacityBytes: budget.capacityBytes, spareBytes: () => measureSpareBytes(budget) },
    queuedBytes: budget.queuedBytes,
    watchBytes: budget.capacityBytes,
    compaction: compactionOf(flags),
    progressIntervalMs: flags.watchProgressNotifyInterval ?? flags.experimentalWatchProgressNotifyInterval,
    tokenTtlMs: authTokenTtl ? authTokenTtl * 1_000 : undefined,
  } satisfies Partial<GatewayOptions>;
}

/** Schedules garbage collection, and warns if memory is too small. */
function watchMemory(budget: MemoryBudget, log: Logger): void {
  if (budget.totalBytes < ampleMemoryBytes) collectUnusedBuffers(budget.totalBytes / 2);
  shrinkWhenIdle();
  for (const warning of [checkHeapSettings(gatewayHeapProfile), findMemoryShortage(budget)])
    if (warning !== undefined) log.warn(warning);
}

function checkQuota({ capacityBytes }: MemoryBudget, quotaBytes: number, log: Logger): void {
  if (capacityBytes < quotaBytes) {
    log.warn(`the quota may not fit in memory; add memory, or set --quota-backend-bytes to at most ${capacityBytes}`);
  } else if (gatewayHeapBytes() < quotaBytes) {
    const setting = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(quotaBytes / 2 ** 20)}`;
    log.warn(`the quota exceeds the heap limit; lower --quota-backend-bytes, or set ${setting}`);
  }
}
