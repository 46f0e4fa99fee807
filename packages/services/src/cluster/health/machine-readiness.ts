import { membersOf, roleIn } from "@quorate/membership";
import { ServiceError } from "../../store/base/error.ts";
import type { ClusterContext } from "../header.ts";
import type { ConditionContext, NodeCondition } from "./condition.ts";
import type { MemberReport } from "./survey.ts";

interface MachineReadinessContext extends ClusterContext, Pick<ConditionContext, "code" | "deployment"> {
  readonly surveyor: { readonly reports: readonly MemberReport[] };
}

/**
 * Why a load balancer should avoid this node although it serves keys (R42). A failure that all voters share is no reason,
 * because broken code would then make the keys unreachable too. Probes need no credentials, so the text quotes no error.
 */
function findMachineUnreadiness(node: MachineReadinessContext): string | undefined {
  const { name, code, role, deployment, surveyor } = node;
  if (role?.relays === true || (code.withheld ?? code.failure()) === undefined) return undefined;
  if (code.withheld !== undefined && deployment?.condition().failedHash === undefined)
    return `${name} is still loading its state machines`;
  const { store, configuration } = node.replica().status();
  const isServedElsewhere = surveyor.reports.some(
    ({ observer, condition }) =>
      observer !== store &&
      configuration !== undefined &&
      roleIn(configuration, observer) === "voter" &&
      servesMachines(condition),
  );
  // A survey from before the node reached a quorum proves nothing.
  const isShared =
    !isServedElsewhere && 2 * surveyor.reports.length > (configuration ? membersOf(configuration).length : 0);
  return isShared ? undefined : `${name} cannot run state machines; \`quorate doctor\` shows the cause`;
}

/** Rejects with NOT_READY if {@link findMachineUnreadiness} finds a cause. Like a call, it waits for a brief one. */
export async function checkMachinesReady(node: MachineReadinessContext, deadline: number): Promise<void> {
  if (node.code.isBrieflyWithheld) await node.code.waitForUpgrade("", deadline);
  const cause = findMachineUnreadiness(node);
  if (cause !== undefined) throw new ServiceError("NOT_READY", cause);
}

/** Wraps the listener of the readiness monitor, so that gRPC health agrees with `/readyz`. */
export function withMachineReadiness(
  node: MachineReadinessContext,
  onHealth: ((isServing: boolean) => void) | undefined,
): (isServing: boolean) => void {
  let servesKeys = false;
  const report = (isServing: boolean): void => {
    servesKeys = isServing;
    onHealth?.(isServing && findMachineUnreadiness(node) === undefined);
  };
  node.code.subscribe(() => report(servesKeys));
  return report;
}

function servesMachines(condition: NodeCondition | undefined): boolean {
  return condition !== undefined && condition.machines.length > 0 && condition.sandbox === undefined;
}
