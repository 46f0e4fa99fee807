import { limitWorkerMemory, processMemoryBytes } from "@quorate/node/memory";
import { shellQuote, toError } from "@quorate/primitives";
import { requireStoreOfSnapshot } from "../member/data-directory.ts";
import { NodeThread } from "../member/node-thread.ts";
import type { NodeLog } from "../member/open-node.ts";
import { type NodeSettings, StartRefusal } from "../member/settings.ts";
import { discardStaged, readStagedSettings } from "../snapshot/staging.ts";
import { rejectIf } from "./flag-values.ts";
import { Lifetime } from "./lifetime.ts";
import { type MemberFlags, readMemberFlags } from "./member-flags.ts";
import { advertisedUrlOf, forwardingUrlOf } from "./member-urls.ts";
import { nodeSettingsOf } from "./node-settings.ts";
import { memberCertificateFilesOf } from "./serve-flags.ts";

/** Runs a member until SIGTERM, SIGINT or its removal. Rejects if it cannot start or continue. */
export async function runMember(args: readonly string[]): Promise<void> {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const given = await readMemberFlags(args, process.env, warn);
  // As in etcd, the flags of `snapshot restore` define the new cluster.
  const staged = readStagedSettings(given.dataDir);
  const flags: MemberFlags =
    staged === undefined ? given : { ...given, ...staged, name: staged.name ?? given.name, initialClusterState: "new" };
  if (staged !== undefined && flags.witness) warn("discarding the restored snapshot: a witness stores no data");
  const settings = nodeSettingsOf(flags, warn);
  // The staged settings are deleted after the load, so later starts depend on the flags alone.
  rejectIf(
    flags.name !== given.name || settings.url !== advertisedUrlOf(given),
    `the snapshot was restored for another member; start with --name ${shellQuote(flags.name)} --initial-advertise-peer-urls ${settings.url}`,
  );
  if (staged !== undefined) await requireStoreOfSnapshot(flags.dataDir);
  const lifetime = new Lifetime(flags);
  for (const warning of warnings) lifetime.log.warn(warning);
  await (settings.isWitness ? runWitness : runVoter)(flags, settings, lifetime).catch((error: unknown) => {
    if (staged === undefined || !(error instanceof StartRefusal)) throw error;
    throw new StartRefusal(
      `${error.message}\n${flags.dataDir} has a restored snapshot, which can only start a new cluster; to join a running one, empty --data-dir first`,
    );
  });
}

async function runVoter(flags: MemberFlags, settings: NodeSettings, lifetime: Lifetime): Promise<void> {
  const { runGateway } = await import("./serve.ts");
  const { restoreAtStart } = await import("../migration/first-start.ts");
  const { divideMemory } = await import("./memory-budget.ts");
  const [{ dataDir, name: nodeName, namespace }, { signal, log }] = [settings, lifetime];
  const budget = divideMemory(processMemoryBytes(), "member");
  limitWorkerMemory(budget.nodeBytes);
  const quotaBytes = flags.quotaBackendBytes || undefined;
  let thread: NodeThread | undefined;
  // The node starts only after the gateway has its certificates and ports, so that a mistake there changes nothing.
  await runGateway(flags, memberCertificateFilesOf(flags), budget, lifetime, async () => {
    const node = (thread = new NodeThread(settings, nodeLogOf(lifetime), lifetime.stop));
    const memberId = await Promise.race([node.ready, lifetime.stopped.then(() => undefined)]);
    signal.throwIfAborted();
    const { client, membership } = node;
    // With a peer CA, every caller of the peer port has a member's certificate.
    const closeNativePorts =
      settings.tls?.clientCertAuth === true ? undefined : (isClosed: boolean) => node.restrictPeerPort(isClosed);
    const ports = { closeNativePorts, requiresCertificates: flags.trustedCaFile !== undefined };
    await restoreAtStart({ dataDir, nodeName, client, namespace, quotaBytes, signal, log, ...ports });
    return {
      client,
      membership,
      closeNativePorts,
      memberId,
      nodeMetrics: () => node.metrics(),
      forwardingUrlOf: (urls) => forwardingUrlOf(urls, settings.url),
    };
  }).catch((error: unknown) => lifetime.stop(toError(error)));
  lifetime.stop(await thread?.close());
  if (lifetime.failure !== undefined) throw lifetime.failure;
}

/** A witness has no gateway, so its node needs no thread. */
async function runWitness(flags: MemberFlags, settings: NodeSettings, lifetime: Lifetime): Promise<void> {
  const { runNode } = await import("../member/run-node.ts");
  if (flags.advertiseClientUrls ?? flags.listenMetricsUrls)
    lifetime.log.warn("ignoring the client and metrics URLs: a witness listens only on its peer URL");
  await runNode(
    { settings, log: nodeLogOf(lifetime), signal: lifetime.signal },
    {
      onReady({ url }) {
        discardStaged(flags.dataDir).catch((error: unknown) => lifetime.log.warn(toError(error).message));
        lifetime.announceReady(`as a witness at ${url}`);
      },
      onRemoved: lifetime.stop,
    },
  );
}

function nodeLogOf({ log }: Lifetime): NodeLog {
  return ({ level, message, ...fields }) => log[level]({ ...fields, time: undefined }, message);
}
