import { membersOf, roleIn, votersOf } from "@quorate/membership";
import { OperationError } from "@quorate/replica";
import type { AuthContext } from "../../store/auth/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { ClusterContext } from "../header.ts";
import type { ConditionContext, NodeCondition } from "./condition.ts";
import { createIndexingLog, describeIndexing } from "./indexing.ts";
import { describeDisk } from "./model.ts";
import type { MemberReport } from "./survey.ts";

/** The dependencies of readiness checks. */
export type ReadinessContext = ClusterContext & Pick<AuthContext, "access"> & Pick<ConditionContext, "diskCheck">;

/** The timeout of a readiness probe. A slower quorum is of no use to clients. */
export const readyMsMax = 1_000;

/**
 * Resolves if this node is a member, its disk is not hung, and before the deadline a quorum read succeeds and the node
 * has found the pending work in its store. Otherwise rejects with the cause.
 */
export async function checkReady(node: ReadinessContext, deadline: number): Promise<void> {
  await checkQuorum(node, deadline);
  await checkIndex(node, deadline);
}

async function checkIndex(node: ReadinessContext, deadline: number): Promise<void> {
  const { name, replica, clock } = node;
  const { index } = replica();
  if (index.status.isReady) return;
  // An ordinary start takes only a moment. The rest of the time lets the response reach a prober with the same timeout.
  await index.whenReady((clock.now() + deadline) / 2).catch(node.ignoreOperationError);
  const progress = describeIndexing(name, index.status);
  if (progress !== undefined) throw new ServiceError("NOT_READY", progress);
}

async function checkQuorum(node: ReadinessContext, deadline: number): Promise<void> {
  const replica = node.replica();
  const { stage, configuration } = replica.status();
  // A standby keeps proxying while it is promoted.
  if (stage.kind === "joining" && node.role?.relays !== true) {
    throw new ServiceError(
      "NOT_READY",
      `${node.name} is not a member yet: the membership change that adds it is not committed`,
    );
  }
  rejectStalledDisk(node);
  try {
    // Any register would prove the quorum. Reading the users, which rarely change, also keeps the user index up to date
    // (R27).
    await node.access.ask(deadline);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== "NO_QUORUM" || configuration === undefined) throw error;
    const voters = votersOf(configuration).map((voter) => voter.node);
    throw new ServiceError(
      "NO_QUORUM",
      `${node.name} cannot reach a quorum of ${voters.join(", ")}: the read timed out`,
    );
  }
}

/** Throws NOT_READY while this node's disk is hung, so that the caller uses another node. */
export function rejectStalledDisk({ name, role, diskCheck: { fault } }: ReadinessContext): void {
  // Relaying needs no disk.
  const problem = fault?.kind === "stalled" && role?.relays !== true && describeDisk(name, fault, false);
  if (problem) throw new ServiceError("NOT_READY", `${problem.message}; use another node`);
}

/** The interval of the readiness check, which also refreshes the users and roles (R27). */
const intervalMs = 1_000;
/** An unhealthy node is checked more often, so that waiting clients see its recovery quickly. */
const unhealthyIntervalMs = 100;

/** Checks once a second whether this node is ready, for `grpc.health.v1`. */
export class ReadinessMonitor {
  readonly #node: ReadinessContext;
  readonly #setServing: (serving: boolean) => void;
  readonly #logIndexing: () => void;
  #cancel: () => void = () => {};
  #stopped = false;
  #hasQuorum = true;
  #isServing = false;

  constructor(node: ReadinessContext, setServing: (serving: boolean) => void) {
    this.#node = node;
    this.#setServing = setServing;
    this.#logIndexing = createIndexingLog(node);
  }

  /** Whether the node has begun to stop. */
  get stopped(): boolean {
    return this.#stopped;
  }

  /** Whether the latest check succeeded and the node has not begun to stop. */
  get isServing(): boolean {
    return this.#isServing && !this.#stopped;
  }

  start(): void {
    void this.#check();
  }

  /** Reports NOT_SERVING permanently. */
  stop(): void {
    this.#stopped = true;
    this.#cancel();
    this.#setServing(false);
  }

  /** A founder has the stage of a member before its first configuration is durable. */
  get #isMember(): boolean {
    const { stage, configuration } = this.#node.replica().status();
    return stage.kind === "member" && configuration !== undefined;
  }

  async #check(): Promise<void> {
    // A node that is not yet a member has no quorum to lose. It may become one while the check runs.
    const wasMember = this.#isMember;
    const hasQuorum = await this.#passes(checkQuorum);
    const serving = hasQuorum && (await this.#passes(checkIndex));
    if (this.#stopped) return;
    this.#isServing = serving;
    this.#setServing(serving);
    if (hasQuorum) this.#logIndexing();
    if (hasQuorum || (wasMember && this.#isMember)) this.#logQuorumChange(hasQuorum);
    this.#cancel = this.#node.clock.after(serving ? intervalMs : unhealthyIntervalMs, () => void this.#check());
  }

  /** Logs the loss or recovery of the quorum, once per change. */
  #logQuorumChange(serving: boolean): void {
    const { name, log } = this.#node;
    if (serving === this.#hasQuorum || this.#node.diskCheck.fault?.kind === "stalled") return;
    this.#hasQuorum = serving;
    if (serving) log.info(`${name} can reach a quorum again`);
    else log.warn(`${name} cannot reach a quorum; requests fail until a majority of the members is available`);
  }

  async #passes(check: typeof checkReady): Promise<boolean> {
    const { clock, requestTimeoutMs, log } = this.#node;
    try {
      await check(this.#node, clock.now() + Math.min(readyMsMax, requestTimeoutMs));
      return true;
    } catch (error) {
      log.debug({ err: error }, "readiness check failed");
      return false;
    }
  }
}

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
