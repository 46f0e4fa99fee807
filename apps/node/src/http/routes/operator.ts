import {
  ServiceError,
  anyUser,
  checkMachinesReady,
  checkReady,
  checkFullyHealthy,
  clusterOperations,
  maintenanceOperations,
  readyMsMax,
} from "@quorate/services/internal";
import * as v from "valibot";
import type { Metrics } from "../../telemetry/metrics.ts";
import { countParameter, stringParameter } from "../query.ts";
import { type Route, publicAccess, defineRoute } from "../route.ts";
import { arrayOf, boolean, integer, next, revision, string, version } from "../schemas.ts";

/** The dependencies of the routes for monitoring. */
export interface OperatorOptions {
  readonly metrics: Pick<Metrics, "text" | "contentType">;
  /** Whether the node is shutting down. */
  readonly draining: () => boolean;
}

const names = arrayOf(string());
const role = v.picklist(["voter", "suspended", "witness", "standby"]);
const zone = string("The node's failure domain.");
const members = arrayOf(
  v.object({
    name: string(),
    storeId: string(),
    peerUrl: string(),
    role,
    zone: v.exactOptional(zone),
    neverPromote: v.exactOptional(v.literal(true)),
  }),
);
const failuresTolerated = v.nullable(integer("How many more members can fail before the cluster stops serving."));
const epoch = integer("The number of the cluster's configuration.");
const joint = boolean("Whether a membership change is in its joint phase.");

const progress = v.object({
  phase: v.picklist(["PROBING", "JOINT", "CATCH_UP", "COMMITTING", "ADOPTING", "DONE", "ABORTED"]),
  epoch,
  keysDone: integer(),
  keysTotal: integer("An estimate."),
  bytesDone: integer(),
  bytesPerSecond: v.exactOptional(integer("The recent growth of `bytesDone`, during the catch-up.")),
  remainingMs: v.exactOptional(integer("How long the remaining keys take at the recent rate.")),
  target: names,
  changeId: v.exactOptional(string("The ID of the change, from the phase JOINT on.")),
  isAborting: v.exactOptional(boolean("Whether this node is undoing the change, so that the old members remain.")),
  silent: v.exactOptional(arrayOf(string(), "New members that have not adopted the configuration yet.")),
});

const change = v.object({
  id: string(),
  state: v.picklist(["RUNNING", "COMMITTED", "DONE", "ABORTED"]),
  epoch: integer("The epoch of its joint configuration."),
  members: names,
  added: names,
  removed: names,
  moved: names,
  abortCause: v.exactOptional(v.picklist(["REQUESTED", "UNREACHABLE", "COPY_FAILED", "UNSAFE"])),
  detail: v.exactOptional(string("Why it was aborted.")),
});

const replicaLag = v.object({
  name: string(),
  storeId: string(),
  state: v.picklist(["whole", "catching up", "unheard"]),
  missing: integer("Registers that the member is known to lack."),
  comparedMs: v.nullable(v.number()),
});

const nodeStatus = v.object({
  name: string(),
  version: string(),
  clusterId: v.nullable(string()),
  storeId: string(),
  stage: v.picklist(["blank", "forming", "joining", "member", "retired"]),
  epoch,
  joint,
  members: integer(),
  level: integer("The format level of the cluster."),
  storeLevel: integer("The format level of this node's store."),
  change: v.nullable(progress),
  lastChange: v.nullable(string("How the last membership change that this node ran ended.")),
  changes: arrayOf(change, "The last membership changes of the cluster, oldest first."),
  registers: integer(),
  durableSequence: integer(),
  pendingOperations: integer(),
  held: integer("Registers that are locked by an unfinished transaction."),
  alarms: integer("Machine instances with a pending alarm."),
  collection: v.object({ waiting: integer(), blockedBy: names, collected: integer() }),
  standings: arrayOf(replicaLag, "The replica lag of each member."),
  insecure: boolean("Whether the node listens beyond loopback without TLS."),
  machines: names,
  role: v.nullable(role),
  zone: v.nullable(zone),
  failuresTolerated,
  degraded: boolean("Whether a voter is suspended, so that there is one current copy of the data."),
  problems: arrayOf(
    v.object({
      kind: string(),
      member: string("The node that has the problem. Empty if it belongs to no single node."),
      message: string(),
      advice: string(),
      unhealthy: boolean("Whether this node is unhealthy because of it. Otherwise it is a warning."),
    }),
    "The health problems as of the latest survey of the members.",
  ),
});

const register = v.object({
  key: string(),
  kind: v.picklist(["value", "deleted", "promise"]),
  promised: string("A ballot."),
  accepted: v.nullable(string("A ballot.")),
  bytes: integer(),
  revision: v.nullable(revision),
  version: v.nullable(version),
  collection: v.nullable(v.picklist(["unseen", "waiting", "trying"])),
});

/** The routes for health probes and metrics. */
export function monitoringRoutes({ metrics, draining }: OperatorOptions): readonly Route[] {
  const probeRoute = (id: string, summary: string, check: typeof checkFullyHealthy, state: string): Route =>
    defineRoute({
      id,
      summary,
      method: "GET",
      path: `/${id}`,
      statuses: { 200: `The node is ${state}.` },
      result: v.object({ status: v.literal(state) }),
      operation: {
        permission: publicAccess,
        lane: "control",
        // The quorum read has its own deadline. A survey of the members takes up to twice as long.
        timeoutMs: () => 2 * readyMsMax,
        async run(context, _: undefined, { deadline }) {
          if (draining()) throw new ServiceError("DRAINING", `${context.name} is shutting down`);
          await check(
            context,
            Math.min(deadline, context.clock.now() + Math.min(readyMsMax, context.requestTimeoutMs)),
          );
        },
      },
      input: () => undefined,
      output: () => ({ status: state }),
    });
  return [
    defineRoute({
      id: "livez",
      summary: "Check that the process responds",
      method: "GET",
      path: "/livez",
      statuses: { 200: "The node is alive." },
      result: v.object({ status: v.literal("alive") }),
      access: { permission: publicAccess },
      handle: async (_, __, reply) => reply.type("application/json").send('{"status":"alive"}'),
    }),
    probeRoute(
      "readyz",
      "Check that the node is a member, reaches a quorum, has no hung disk, and runs its state machines",
      async (node, deadline) => {
        await checkReady(node, deadline);
        await checkMachinesReady(node, deadline);
      },
      "ready",
    ),
    probeRoute(
      "healthz",
      "Check that the node is ready, can write and has caught up, and that no running member degrades the cluster",
      checkFullyHealthy,
      "healthy",
    ),
    defineRoute({
      id: "metrics",
      summary: "Get the metrics in the Prometheus text format",
      method: "GET",
      path: "/metrics",
      statuses: { 200: "The metrics." },
      result: "text/plain",
      access: { permission: () => anyUser, isLocal: () => true },
      handle: async (_, __, reply) => reply.type(metrics.contentType).send(await metrics.text()),
    }),
  ];
}

/** The routes that show the local state of a node. They work without a quorum. */
export const statusRoutes: readonly Route[] = [
  defineRoute({
    id: "getStatus",
    summary: "Show the status of this node",
    method: "GET",
    path: "/v1/status",
    statuses: { 200: "The status." },
    result: nodeStatus,
    operation: maintenanceOperations.status,
    input: () => undefined,
    output: (result) => result,
  }),
  defineRoute({
    id: "listMembers",
    summary: "List the members that this node knows",
    method: "GET",
    path: "/v1/members",
    statuses: { 200: "The current members, and during a change the future ones as `joining`." },
    result: v.object({
      clusterId: string(),
      epoch,
      joint,
      members,
      joining: members,
      standbys: members,
      failuresTolerated,
      unreachable: arrayOf(string("The store ID of a member that this node cannot reach.")),
      diskFull: arrayOf(string("The store ID of a member whose disk is too full for new data.")),
      usesRoles: v.boolean(),
    }),
    operation: clusterOperations.listMembers,
    input: () => undefined,
    output: (result) => result,
  }),
  defineRoute({
    id: "listRegisters",
    summary: "List the registers in this node's store, which may differ from the chosen values",
    method: "GET",
    path: "/v1/registers",
    query: {
      prefix: stringParameter("List only registers with this prefix, such as `kv/` or `machine/`."),
      after: stringParameter("The `next` of the previous page."),
      limit: countParameter("The maximum number of registers, up to 1000; 100 by default."),
    },
    statuses: { 200: "One page of registers." },
    result: v.object({ storeId: string(), registers: arrayOf(register), next }),
    operation: maintenanceOperations.registers,
    input: ({ query: { prefix = "", after, limit = 100 } }) => ({ prefix, after: after || undefined, limit }),
    output: (page) => page,
  }),
];
