import { withTimeout } from "@quorate/primitives";
import { OperationError } from "@quorate/replica";
import { describeMembers, requireMembership } from "@quorate/replica/internal";
import { administrator, keyPermission, machinePermission } from "../../store/auth/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import { checkHealth } from "../../cluster/health/checks.ts";
import { readyMsMax } from "../../cluster/health/readiness.ts";
import { inspectLocalRegister } from "../inspect.ts";
import { memberViewOf } from "../../cluster/header.ts";
import { type RegistersRequest, type RegistersPage, listRegisters } from "../../cluster/registers.ts";
import { type NodeStatus, buildNodeStatus } from "../../cluster/status.ts";
import { listStoredMachines } from "../../cluster/stored-machines.ts";
import { putState } from "../../actors/instances/put-state.ts";
import type { Operation, Service } from "../operation.ts";
import { backup, saveBackup } from "./backup.ts";
import { instanceReadCost, instanceRule, instanceWriteCost, keyReadCost, localStatusRule, pageCost } from "./rules.ts";

export const status: Operation<unknown, NodeStatus> = {
  ...localStatusRule,
  run: async (context) => buildNodeStatus(context),
};

export const registers: Operation<RegistersRequest, RegistersPage> = {
  permission: ({ prefix }) => ({ kind: "each", wanted: [{ right: "admin", on: prefix, isWhole: true }] }),
  isLocal: () => true,
  cost: pageCost,
  run: (context, query) => listRegisters(context, query),
};

export const Maintenance: Service<"Maintenance"> = {
  Status: {
    ...status,
    timeoutMs: ({ requestTimeoutMs }) => Math.max(requestTimeoutMs, 2 * readyMsMax),
    async run(context, request, { deadline }) {
      if (!request.checkHealth) return buildNodeStatus(context);
      const { error, problems } = await checkHealth(context, deadline);
      if (error !== undefined && !(error instanceof ServiceError || error instanceof OperationError)) throw error;
      const health = { notReadyReason: error?.reason, notReadyMessage: error?.message, problems };
      return { ...buildNodeStatus(context), health };
    },
  },
  Inspect: {
    permission: ({ key, machine, id }) =>
      key === "" ? machinePermission("read", machine, id) : keyPermission("read", key),
    isLocal: ({ withValue }) => !withValue,
    needsCaller: true,
    cost: (subject) => (subject.key === "" ? instanceReadCost(subject) : keyReadCost(subject)),
    run: (context, { withValue, ...subject }) => inspectLocalRegister(context, subject, withValue),
  },
  Examine: {
    // Only administrators may call this, because it puts load on the disk and reveals details of the host.
    permission: () => administrator,
    isLocal: () => true,
    lane: "control",
    async run(context) {
      const { clock, host, access } = context;
      const beganAt = clock.now();
      // Throws NOT_READY before the disk is tested if the node belongs to no cluster.
      requireMembership(memberViewOf(context));
      // A disk that hangs must not keep the other findings from the caller.
      const listing = withTimeout(clock, readyMsMax, listStoredMachines(context.replica()));
      const [facts, storedMachines] = await Promise.all([host.host(), listing]);
      const { store, stage, room = "ample" } = context.replica().status();
      const { security = [], peerChain, peerAuthorities } = host.trust?.() ?? {};
      const warning = access.clientWarning();
      return {
        storeId: store,
        stage: stage.kind,
        ...describeMembers(memberViewOf(context)),
        nodeVersion: host.nodeVersion,
        wallMs: Math.round(clock.wall?.() ?? 0),
        tookMs: Math.round(clock.now() - beganAt),
        host: facts,
        room,
        unreached: host.unreached(),
        certificates: host.certificates(),
        security: [
          ...security,
          ...(warning === undefined ? [] : [{ urgent: false, check: "client access", ...warning }]),
        ],
        peerChain,
        peerAuthorities,
        storedMachines,
        ...context.loadReport.describe(context),
      };
    },
  },
  SaveBackup: saveBackup,
  Backup: backup,
  PutState: {
    // Restoring a state needs the admin permission, because it bypasses the transitions and can set alarms that run
    // them.
    ...instanceRule("admin", (request) =>
      instanceWriteCost(request, request.state.length + request.pendingWork.length),
    ),
    run: (context, request, { deadline }) => putState(context, request, deadline),
  },
};
