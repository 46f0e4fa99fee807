import { membersOf } from "@quorate/membership";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import { stageOf } from "./content/durable-state.ts";
import { OperationError } from "./api/error.ts";
import type { ConfigurationInForce } from "./membership/configuration-in-force.ts";

/** The error of a node that is not serving yet, or no longer. The operation was not applied. */
export function notReady(detail: string): OperationError {
  return new OperationError("NOT_READY", "not-applied", detail);
}

/** The components that determine whether a node may serve. */
interface Servant {
  readonly host: Pick<AcceptorHost, "state">;
  readonly inForce: Pick<ConfigurationInForce, "configuration">;
}

/** Throws unless a store in this stage serves clients (R12, Birth). */
export function checkServing({ host, inForce }: Servant): void {
  const stage = stageOf(host.state);
  const { configuration } = inForce;
  // No configuration is active until the cluster's bootstrap is durable.
  if (stage.kind === "blank" || configuration === undefined) throw notReady("this node has not joined a cluster yet");
  if (stage.kind === "forming") throw notReady("the cluster bootstrap has not finished yet");
  if (stage.kind !== "retired") return;
  const members = membersOf(configuration).map(({ address }) => address);
  const detail = "this node is no longer a member of the cluster; use another member";
  throw new OperationError("NOT_A_MEMBER", "not-applied", detail, { members: members.join(",") });
}
