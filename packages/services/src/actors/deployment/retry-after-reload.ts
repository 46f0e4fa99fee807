import type { MachineCode } from "../transitions/machine-code.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { DeploymentFollower } from "./follower.ts";

interface ReloadContext {
  readonly code: MachineCode;
  readonly deployment: DeploymentFollower;
}

/** A call that can run again from its beginning. */
interface RepeatableCall<Output> {
  readonly deadline: number;
  run(): Promise<Output>;
  resolve(output: Output): void;
  reject(error: unknown): void;
}

/** Whether a call changed nothing, because the code of this node is outdated or not yet known to be current (R42). */
export function isOutdated(error: unknown): error is ServiceError {
  if (!(error instanceof ServiceError) || error.outcome !== "not-applied") return false;
  return error.reason === "MACHINE_OUTDATED" || "unconfirmedCode" in error.metadata;
}

/**
 * Repeats a call that met the state of a newer machine version, if a reload has replaced the code that it began with
 * or is about to. It starts from the beginning, so that the new code validates its input (R30).
 */
export async function retryAfterReload<Output>(
  node: ReloadContext,
  outdated: ServiceError,
  startGeneration: number,
  call: RepeatableCall<Output>,
): Promise<void> {
  const { code, deployment } = node;
  const wasUnconfirmed = code.isBrieflyWithheld;
  try {
    if (wasUnconfirmed) await deployment.waitForQuorum(call.deadline);
  } catch (error) {
    return call.reject(error);
  }
  if (code.generation === startGeneration) await code.waitForUpgrade(outdated.metadata["machine"] ?? "", call.deadline);
  const { generation } = code;
  // If the read found deployed code, the repeated call reports that instead of a missing quorum.
  const isAnswered = wasUnconfirmed && !code.isBrieflyWithheld;
  if (generation === startGeneration && !isAnswered) return call.reject(outdated);
  try {
    call.resolve(await call.run());
  } catch (error) {
    if (isOutdated(error)) await retryAfterReload(node, error, generation, call);
    else call.reject(error);
  }
}
