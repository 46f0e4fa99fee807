import type { Progress } from "@quorate/membership";
import { withTimeout } from "@quorate/primitives";
import type { ChangeProgress } from "@quorate/protos/codecs";
import { type HealthContext, currentHealth } from "./health/checks.ts";
import { readyMsMax } from "./health/readiness.ts";
import type { HostDiagnostics } from "./host.ts";

/** Builds the result of a dry run. The coordinator has no preview of a request that leaves the members as they are. */
export async function previewChange(
  node: HealthContext & { readonly host: HostDiagnostics },
  { failuresTolerated, copyTo }: Progress["preview"] = { copyTo: [] },
): Promise<ChangeProgress["preview"]> {
  const current = currentHealth(node).failuresTolerated;
  const { before = current, after = current } = failuresTolerated ?? {};
  const tolerated = before !== undefined &&
    after !== undefined && { failuresToleratedBefore: before, failuresToleratedAfter: after };
  if (copyTo.length === 0) return { ...tolerated, copyTo: [], keysToCopy: 0, bytesToCopy: 0 };
  const measuring = node.host.storeBytes?.().catch(node.ignoreOperationError);
  const bytesToCopy = measuring && (await withTimeout(node.clock, readyMsMax, measuring));
  // One register holds the configuration.
  const keysToCopy = Math.max(0, node.replica().status().registers - 1);
  return { ...tolerated, copyTo: [...copyTo], keysToCopy, ...(bytesToCopy !== undefined && { bytesToCopy }) };
}
