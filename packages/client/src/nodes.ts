import { type HealthReportReceived, type ResponseHeaderReceived, services } from "@quorate/protos/calls";
import { type MemberRole, roleAndZoneOf } from "./cluster.ts";
import { Endpoint } from "./connection/endpoint.ts";
import type { Method } from "./connection/method.ts";
import { type QuorateError, createError } from "./error.ts";
import { classifyFailure } from "./classify-failure.ts";
import { parseUint64 } from "./input/integer.ts";
import { requireUrlArgument } from "./input/url.ts";
import { requireOptions } from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** The status of tombstone garbage collection on one node. */
export interface CollectionStatus {
  /** The number of known tombstones in the node's store that await collection. */
  readonly waiting: number;
  /** The members that did not respond to the last collection attempt. Collection requires every member to respond. */
  readonly blockedBy: readonly string[];
  /** The number of tombstones removed from the node's store since the node started. */
  readonly collected: number;
}

/** The replica lag of one member, as known to the responding node. */
export interface MemberStanding {
  readonly name: string;
  readonly storeId: string;
  /** `whole` (up to date), `catching up`, or `unheard` (did not respond to the last request). */
  readonly state: string;
  /** The number of registers that the member is known to be missing. */
  readonly missing: number;
  /**
   * Milliseconds since the member last compared its data with a majority. Undefined if it has not done so since it
   * started.
   */
  readonly comparedMs: number | undefined;
}

/** A problem of a node or of its cluster. */
export interface HealthProblem {
  /**
   * `disk-stalled`, `disk-slow`, `disk-full`, `sandbox-failed`, `suspended`, `catching-up`, `partitioned`,
   * `unreachable`, `incompatible`, `code-differs`, `code-not-loaded`, `indexing`, `memory-low`, `task-failing` or `alarm-delayed`. Later releases may
   * add kinds.
   */
  readonly kind: string;
  /** The name of the node that has the problem. Empty if it belongs to no single node. */
  readonly member: string;
  readonly message: string;
  /** The recommended action. */
  readonly advice: string;
  /** Whether the reporting node is unhealthy because of this problem. Otherwise it is a warning. */
  readonly unhealthy: boolean;
}

/** The result of a health check. A node is healthy if it is ready, and no problem has `unhealthy` set. */
export interface HealthReport {
  /** Why the node cannot serve requests. Absent if it is ready. */
  readonly notReady?: { readonly reason: string; readonly message: string };
  readonly problems: readonly HealthProblem[];
}

/** The options of `status`. */
export interface StatusOptions extends CallOptions {
  /** Runs the check of `/healthz` first, which takes up to two seconds. */
  readonly checkHealth?: boolean | undefined;
}

/** The status of one node. */
export interface NodeStatus {
  readonly clusterId: string;
  /** The node's name. */
  readonly member: string;
  readonly epoch: number;
  /** The quorate version. */
  readonly version: string;
  readonly storeId: string;
  /** The node's lifecycle stage: `blank`, `forming`, `joining`, `member` or `retired`. */
  readonly stage: string;
  /** Whether a membership change is in progress. */
  readonly joint: boolean;
  /** The cluster's storage format level, as known to the node. 0 until the node belongs to a cluster. */
  readonly level: number;
  /** The format level recorded in the node's store. Releases that do not support it refuse to open the store. */
  readonly storeLevel: number;
  /** The number of members. */
  readonly members: number;
  /** The number of registers (keys, instances, leases and locks) in the node's store. */
  readonly registers: number;
  /** The sequence number of the last write batch that was synced to disk. */
  readonly durableSequence: number;
  readonly pendingOperations: number;
  readonly collection: CollectionStatus;
  /** The replica lag of each member. Empty during a membership change. */
  readonly standings: readonly MemberStanding[];
  /** Whether the node listens on a non-loopback address without TLS. */
  readonly insecure: boolean;
  /** The names of the registered state machines. */
  readonly machines: readonly string[];
  /** Absent if the node is neither a member nor a registered standby. */
  readonly role?: MemberRole;
  /** The node's failure domain, if it has one. */
  readonly zone?: string;
  /**
   * How many more members can fail, in the worst case, before the cluster stops serving. A member counts only while
   * it is reachable and can complete a durable write. Absent if the node does not know.
   */
  readonly failuresTolerated?: number;
  /** Present while a voter is suspended. The cluster serves, but has only one current copy of the data. */
  readonly degraded?: true;
  /** The result of the option `checkHealth`. */
  readonly health?: HealthReport;
}

/** Requests the status of one node. */
export async function fetchStatus(runner: Runner, endpoint: string, options: StatusOptions = {}): Promise<NodeStatus> {
  requireOptions(options, { checkHealth: true });
  const { checkHealth, timeoutMs, signal } = options;
  const [method, request] = [services.Maintenance.Status, checkHealth === true ? { checkHealth } : {}];
  const { header, ...rest } = await callNode(runner, "status", endpoint, method, request, { timeoutMs, signal });
  return {
    ...decodeResponder(header),
    version: rest.version,
    storeId: rest.storeId,
    stage: rest.stage,
    joint: rest.joint,
    level: parseUint64(rest.level),
    storeLevel: parseUint64(rest.storeLevel),
    members: parseUint64(rest.members),
    registers: parseUint64(rest.registers),
    durableSequence: parseUint64(rest.durableSequence),
    pendingOperations: parseUint64(rest.pendingOperations),
    collection: {
      waiting: parseUint64(rest.collection?.waiting ?? "0"),
      blockedBy: rest.collection?.blockedBy ?? [],
      collected: parseUint64(rest.collection?.collected ?? "0"),
    },
    standings: rest.standings.map(({ name, storeId, state, missing, comparedMs }) => ({
      name,
      storeId,
      state,
      missing: parseUint64(missing),
      comparedMs: comparedMs === undefined ? undefined : parseUint64(comparedMs),
    })),
    insecure: rest.insecure,
    machines: rest.machines,
    ...roleAndZoneOf(rest),
    ...(rest.failuresTolerated === undefined ? {} : { failuresTolerated: rest.failuresTolerated }),
    ...(rest.degraded ? { degraded: true } : {}),
    ...(rest.health ? { health: decodeHealth(rest.health) } : {}),
  };
}

function decodeHealth({
  notReadyReason: reason,
  notReadyMessage: message,
  problems,
}: HealthReportReceived): HealthReport {
  return reason === "" ? { problems } : { notReady: { reason, message }, problems };
}

/** Makes a unary call to one specific node. It needs no quorum and does not fail over. */
export async function callNode<Request, Response>(
  runner: Runner,
  name: string,
  endpoint: string,
  method: Method<Request, Response>,
  request: Request,
  options: CallOptions = {},
): Promise<Response> {
  requireOptions(options);
  const url = requireUrlArgument(endpoint);
  return runner.runCancellable(name, options, async (timeoutMs, stop, interruption) => {
    if (stop.aborted) throw interruption("not-applied");
    const known = runner.pool.find(url);
    const node = known ?? new Endpoint(url, runner.pool.transport, runner.pool.cluster);
    try {
      const deadline = runner.platform.now() + timeoutMs;
      const connection = await node.waitForConnection(timeoutMs, stop);
      if (connection === "stopped") throw interruption("not-applied");
      if (connection !== "ready") throw await noResponseError(runner, url, connection === "failed");
      const result = await node.unary(method, request, deadline - runner.platform.now(), stop);
      if (result.kind === "answered") return result.response;
      if (result.kind === "refused") throw classifyFailure(result.error, "read", url).error;
      throw result.kind === "stopped"
        ? interruption("not-applied")
        : await noResponseError(runner, url, result.kind === "unsent");
    } finally {
      if (known === undefined) node.retire();
    }
  });
}

async function noResponseError({ pool }: Runner, url: string, isUnreachable: boolean): Promise<QuorateError> {
  const facts = { metadata: { endpoint: url } };
  if (!isUnreachable) return createError("DEADLINE", `${url} did not respond before the timeout`, facts);
  return createError("UNREACHABLE", `${url} is unreachable${await pool.transport.diagnose([url])}`, facts);
}

/** The fields of a response header, which identify the responding node. */
export function decodeResponder(
  header: ResponseHeaderReceived | null,
): Pick<NodeStatus, "clusterId" | "member" | "epoch"> {
  return { clusterId: header?.clusterId ?? "", member: header?.member ?? "", epoch: parseUint64(header?.epoch ?? "0") };
}
