import type { AnyMachine } from "@quorate/machine";
import type { Clock, Failpoint, Replica } from "@quorate/replica";
import { TlsError } from "@quorate/client/tls";
import { ExitCode } from "../base/exit-code.ts";
import { FailureLog, type Tracing, inlineMachines } from "@quorate/services/internal";
import { formatUrl, type NodeUrl } from "@quorate/services/values";
import { MachineFiles, createBundleSource } from "../sandbox/machine-files.ts";
import { explainListenError } from "../net/listen-error.ts";
import type { ProcessLogger } from "../base/log.ts";
import { openCertificates } from "../net/tls/certificates.ts";
import { findOwnCertificateProblems } from "../net/tls/own-certificate.ts";
import { hasCertificate } from "../net/tls/settings.ts";
import { advertisedAddressOf } from "./joining/address.ts";
import { checkStoreState } from "./joining/bootstrap.ts";
import { rejectIfFormedAlone } from "./joining/wrong-directory.ts";
import { requireRestored } from "./joining/restore.ts";
import { type Founding, foundingWaitMsOf } from "./joining/second-cluster.ts";
import { type NodeComponents, composeNode } from "./compose.ts";
import type { Host } from "./host.ts";
import { findExposingFlag, requireAuthentication } from "./security/guard.ts";
import type { StartOptions } from "./settings/options.ts";
import { openStore } from "./open-store.ts";
import { describeUnexpandedHome, rejectRenamedHost } from "./other-directories.ts";
import { loadMemberToken } from "./security/member-token.ts";
import { shouldReturnAsStandby } from "./standby/return-as-standby.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { UsageError } from "./settings/sources.ts";

/** The dependencies of a node, besides its options. */
export interface NodeEnvironment {
  readonly host: Host;
  readonly log: ProcessLogger;
  readonly clock: Clock;
  /** Machines that run in this process, for a node without machine files. */
  readonly definitions: readonly AnyMachine[];
  /** Files that the caller loads itself after the node is assembled. The node must be the only one in its cluster. */
  readonly dev?: { readonly files: MachineFiles; readonly failureLog: FailureLog };
  readonly tracing?: Tracing | undefined;
}

/** A node with an open store and listening servers. */
export interface RunningNode {
  readonly replica: Replica;
  /** The options, with the ports that were actually bound. */
  readonly options: StartOptions;
  /** The advertised URL. */
  readonly address: string;
  readonly httpUrl: string | undefined;
}

/** Loads the machines and assembles a node. Throws a {@link StartRefusal} if a file exports no machine. */
export async function assembleNode(
  options: StartOptions,
  { definitions, dev, ...others }: NodeEnvironment,
): Promise<NodeComponents> {
  const { machineFiles: files, requestTimeoutMs: operationMs } = options;
  const { log } = others;
  rejectRenamedHost(options);
  const warning = describeUnexpandedHome(options.dataDirectory);
  if (warning !== undefined) log.warn(warning);
  await requireAuthentication(options);
  const failureLog = dev?.failureLog ?? new FailureLog(others.clock, log);
  const own =
    dev === undefined && files.length > 0 ? new MachineFiles({ files, operationMs, log, failureLog }) : undefined;
  const sourceOf = (bundle: Uint8Array, hash: string) =>
    createBundleSource(bundle, hash, { operationMs, log, failureLog });
  const code = {
    deployment: {
      sourceOf: options.allowsDeploy === true ? sourceOf : undefined,
      exposedBy: findExposingFlag(options),
    },
    machines: (await own?.open()) ?? inlineMachines(definitions),
    machineSource: dev?.files ?? own,
    isSoleCode: dev !== undefined,
    recordsHistory: dev !== undefined,
  };
  const certificates = await openCertificates(options, log).catch((error: unknown) => {
    throw error instanceof TlsError ? new UsageError(error.message) : error;
  });
  // The web framework is large, so an embedded node loads it only if it listens.
  const createHttp = options.listenHttp ? (await import("../http/server.ts")).createHttpServer : withoutHttp;
  const parts = composeNode(options, { ...others, ...code, failureLog, certificates, createHttp });
  parts.exits.stopping.addEventListener("abort", certificates.watch(others.clock), { once: true });
  if (hasCertificate(options.tls) && options.listen.secure !== true) {
    log.info(
      "listening without TLS, because --listen-url is http://; the certificates are used for outgoing peer connections",
    );
  }
  return parts;
}

function withoutHttp(): NodeComponents["http"] {
  return { listenAt: () => Promise.reject(new Error("the node has no HTTP server")), stop: () => Promise.resolve() };
}

/** Opens a node: listeners, then the store. Throws a {@link StartRefusal} or UsageError if it cannot run. */
export async function openNode(
  parts: NodeComponents,
  requested: StartOptions,
  failpoint: Failpoint,
  overrides: Founding = {},
): Promise<RunningNode> {
  // Bind the ports first, because the replica needs its final address.
  const listening = await startListening(parts, requested);
  const founding = { foundingWaitMs: foundingWaitMsOf(requested), ...overrides };
  const { replica, options, isRestored } = await openStore(parts, { options: listening, failpoint, founding });
  parts.identifyAs(replica);
  try {
    await loadMemberToken(parts.node, options.dataDirectory);
    const { stage } = replica.status();
    const isRemoved = stage.kind === "retired" && stage.removed;
    if (!isRemoved || !(await shouldReturnAsStandby({ services: parts.node, replica, options })))
      checkStoreState({ replica, options });
    if (isRestored !== true) await requireRestored(options, replica.status().origin);
    await rejectIfFormedAlone(replica, options, parts.caller);
  } catch (error) {
    await replica.close();
    throw error;
  }
  parts.attachReplica(replica);
  const address = advertisedAddressOf(options, replica.status());
  const { certificates } = parts;
  if (options.listen.secure === true) {
    const logProblems = (): void => {
      for (const problem of findOwnCertificateProblems(certificates.now.peers, address)) parts.node.log.warn(problem);
    };
    logProblems();
    certificates.onRenewal(logProblems);
  }
  return { replica, options, address, httpUrl: options.listenHttp && formatUrl(options.listenHttp) };
}

/** Returns the options with the ports that were actually bound. */
async function startListening({ grpc, http }: NodeComponents, options: StartOptions): Promise<StartOptions> {
  const listen = await bind("--listen-url", options.listen, (url) => grpc.listen(url));
  const listenHttp =
    options.listenHttp && (await bind("--listen-http-url", options.listenHttp, (url) => http.listenAt(url)));
  return { ...options, listen, listenHttp };
}

async function bind(flag: string, url: NodeUrl, listenAt: (url: NodeUrl) => Promise<number>): Promise<NodeUrl> {
  try {
    return { ...url, port: await listenAt(url) };
  } catch (cause) {
    const message = `${flag} ${formatUrl(url)}: ${explainListenError(cause)}`;
    throw new StartRefusal(ExitCode.error, "CANNOT_LISTEN", message, { cause });
  }
}
