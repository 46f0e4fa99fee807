import { votersOf } from "@quorate/membership";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import { stageOf } from "./encoding/durable-state.ts";
import { type OperationError, notAppliedError } from "./api/error.ts";
import type { CurrentConfiguration } from "./configuration/current-configuration.ts";

/** Returns the error of a node that is not serving yet, or has stopped. The operation was not applied. */
export function notReadyError(detail: string): OperationError {
  return notAppliedError("NOT_READY", detail);
}

/** The components that determine whether a node may serve. */
interface ServingState {
  readonly host: Pick<AcceptorHost, "state">;
  readonly currentConfiguration: Pick<CurrentConfiguration, "configuration" | "role">;
}

/** Throws unless this node serves clients: it must be a voter of a bootstrapped cluster (R12, W1). */
export function checkServing({ host, currentConfiguration }: ServingState, bootstrapProblem?: string): void {
  const stage = stageOf(host.state);
  const { configuration } = currentConfiguration;
  // No configuration is active until the cluster's bootstrap is durable.
  if (stage.kind === "blank" || configuration === undefined)
    throw notReadyError(bootstrapProblem ?? "this node has not joined a cluster yet");
  if (stage.kind === "forming") throw notReadyError(bootstrapProblem ?? "the cluster bootstrap has not finished yet");
  const { role } = currentConfiguration;
  if (stage.kind !== "retired" && role === "voter") return;
  const members = votersOf(configuration).map(({ address }) => address);
  if (stage.kind !== "retired" && role !== undefined) {
    const what = role === "witness" ? "a witness and holds no data" : "a suspended voter and its data is stale";
    const metadata = { role, members: members.join(",") };
    throw notAppliedError("NOT_READY", `this node is ${what}; use a voter`, metadata);
  }
  const detail = "this node is no longer a member of the cluster; use another member";
  throw notAppliedError("NOT_A_MEMBER", detail, { members: members.join(",") });
}
