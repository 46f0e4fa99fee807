import { QuorateError } from "@quorate/client";
import { backoffMs, waitForCallback } from "@quorate/primitives";
import { LogError, type LogOptions } from "../log/api.ts";
import { openReplicatedLog } from "../log/replicated-log.ts";
import { timers } from "../log/timing.ts";
import { encodeCommand, isLeaseRenewal } from "../store/commands.ts";
import { Store } from "../store/store.ts";
import type { GatewayOptions } from "./api.ts";
import { logPrefix } from "./namespace.ts";
import { type AdoptionMarker, recoverNamespace, writeMarker } from "./recovery.ts";
import type { StoreLog } from "./replica.ts";
import { restoredRevision } from "./restored-revision.ts";

type Observer = Pick<LogOptions<Store>, "onChange" | "hasWatchers" | "mayLead" | "hasVoter" | "onError">;

const retryMs = 100;
const retryMsMax = 2_000;

/** Opens the namespace's log and adopts it for this cluster (E6). Retries while the cluster is unavailable. */
export function openLog(options: GatewayOptions, observer: Observer): Promise<StoreLog> {
  return retryWhileUnavailable(
    () => tryOpen(options, observer),
    (error) => options.onError("open", error),
    options.signal,
  );
}

/** Repeats `attempt` after each transient failure of the cluster. The attempt must fail once `signal` is aborted. */
export async function retryWhileUnavailable<Result>(
  attempt: () => Promise<Result>,
  onError: (error: unknown) => void,
  signal: AbortSignal | undefined,
): Promise<Result> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      if (signal?.aborted === true || !isTransient(error)) throw error;
      onError(error);
    }
    await waitForCallback(timers, backoffMs(retryMs, failures, retryMsMax), (wake) => {
      signal?.addEventListener("abort", wake);
      return () => signal?.removeEventListener("abort", wake);
    });
  }
}

/**
 * Serves a request of another gateway. A restored log still names its last writer, which may be running on the original
 * cluster, so requests carry the cluster's id (E6).
 */
export async function servePeer(log: StoreLog, request: Uint8Array): Promise<Uint8Array> {
  const tag = tagOf(log.machine.clusterId);
  if (!tag.equals(request.subarray(0, tag.length))) throw new Error("the gateway serves another cluster");
  return await log.serve(request.subarray(tag.length));
}

async function tryOpen(options: GatewayOptions, observer: Observer): Promise<StoreLog> {
  const { client, signal, sizes, timeoutMs = 7_000 } = options;
  const { clusterId } = await client.members({ signal });
  const marker = await recoverNamespace(options, clusterId);
  const tag = tagOf(clusterId);
  const log: StoreLog = await openReplicatedLog({
    ...observer,
    client,
    prefix: logPrefix(options.namespace),
    url: options.peerUrl,
    transport: (url, request, cancellation) => options.transport(url, Buffer.concat([tag, request]), cancellation),
    createMachine: () => new Store(),
    isUrgent: isLeaseRenewal,
    timeoutMs,
    queuedBytes: options.queuedBytes,
    signal,
    sizes,
  });
  try {
    if (log.machine.clusterId !== clusterId) await adopt(log, clusterId, marker, options);
    if (marker?.clusterId !== clusterId) await writeMarker(options, log.machine).catch(ignoreFullDisks);
    return log;
  } catch (error) {
    await log.close();
    throw error;
  }
}

async function adopt(
  log: StoreLog,
  clusterId: string,
  marker: AdoptionMarker | undefined,
  { onRecovery }: GatewayOptions,
): Promise<void> {
  const { clusterId: original, revision: last, auth } = log.machine;
  // A rescue can return to a state from before an earlier jump.
  const revision = restoredRevision(Math.max(last, marker?.revision ?? 0), Date.now(), marker !== undefined);
  // A member that was down cannot know that authentication was enabled meanwhile.
  const access = auth.isEnabled ? "enabled" : "DISABLED";
  if (original !== "")
    onRecovery?.(`restoring the keys, users and roles of revision ${last}; authentication is ${access}`);
  await log.submit(encodeCommand({ adopt: { clusterId, revision } }));
}

function ignoreFullDisks(error: unknown): void {
  if (!(error instanceof QuorateError && error.reason === "NOSPACE")) throw error;
}

function tagOf(clusterId: string): Buffer {
  return Buffer.from(`${clusterId}\n`);
}

function isTransient(error: unknown): boolean {
  if (error instanceof LogError) return error.reason === "timeout" || isTransient(error.cause);
  return error instanceof QuorateError && (error.retryable || error.outcome === "unknown");
}
