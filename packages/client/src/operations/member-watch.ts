import { backoffMs, withJitter } from "@quorate/primitives";
import { type MemberWatchResponseReceived, services } from "@quorate/protos/calls";
import { classifyFailure } from "../classify-failure.ts";
import type { Ended } from "../connection/call.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import { backoffMsMin, connectMs, discoveryTimeoutMs, memberWatchMs } from "../limits.ts";
import type { EndpointPool } from "./pool.ts";

const { path, requestSerialize, responseDeserialize } = services.Cluster.MemberWatch;

/**
 * Keeps a `Cluster.MemberWatch` stream open to one node, so that a client that makes no calls still learns of new
 * members. It does not keep the process alive. Resolves when the client is closed or a node rejects the stream for good.
 */
export async function watchMembers(
  pool: EndpointPool,
  closing: AbortSignal,
  onMembers: (response: MemberWatchResponseReceived) => void,
): Promise<void> {
  const { platform } = pool;
  const tried = new Set<Endpoint>();
  for (let failures = 0; !closing.aborted;) {
    const endpoint = pool.nextUntriedEndpoint(tried);
    if (endpoint === undefined) tried.clear();
    else {
      const isReady = (await endpoint.waitForConnection(connectMs, closing)) === "ready";
      // The members behind a proxy change without the client's knowledge.
      if (isReady && endpoint.current?.isProxied === true) return;
      const ending = isReady ? await readStream(endpoint, onMembers) : undefined;
      if (ending?.kind === "expired") {
        failures = 0;
        tried.clear();
        continue;
      }
      if (ending?.kind === "error" && !classifyFailure(ending, "read", endpoint.url).shouldRetry) return;
      tried.add(endpoint);
    }
    const pauseMs = endpoint === undefined ? backoffMs(backoffMsMin, failures++, memberWatchMs) : backoffMsMin;
    await new Promise<void>((wake) => platform.setTimeout(wake, withJitter(pauseMs, 1 / 2, platform.random())).unref());
  }
}

/** Reads one stream. It expires after `memberWatchMs`, because only the next one shows that the node is still alive. */
function readStream(
  endpoint: Endpoint,
  onMembers: (response: MemberWatchResponseReceived) => void,
): Promise<Ended | { readonly kind: "expired" | "silent" }> {
  const { platform } = endpoint;
  return new Promise((resolve) => {
    const endAfter = (delayMs: number, kind: "expired" | "silent") =>
      platform
        .setTimeout(() => {
          resolve({ kind });
          call?.cancel();
        }, delayMs)
        .unref();
    let timer = endAfter(discoveryTimeoutMs, "silent");
    const call = endpoint.startBidiCall(path, {
      message(bytes) {
        platform.clear(timer);
        timer = endAfter(memberWatchMs, "expired");
        onMembers(responseDeserialize(bytes));
      },
      ended(how) {
        platform.clear(timer);
        resolve(how);
      },
    });
    call?.write(requestSerialize({}));
    call?.end();
  });
}
