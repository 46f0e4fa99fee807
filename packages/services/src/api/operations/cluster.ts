import {
  type ChangeMessage,
  type ChangeRpc,
  type MembershipChange,
  type ReceivedOptions,
  abortChange,
  changeMsMax,
  changeRpcs,
  doneMessage,
  listMembers as listCommon,
  parseChangeOptions,
  previewChange,
  readChangeStatus,
  streamChange,
} from "@quorate/replica/internal";
import { administrator } from "../../store/auth/context.ts";
import { deadlineOf } from "../../store/base/context.ts";
import {
  adminHostOf,
  listWireStandbys,
  rejectForbiddenPromotion,
  unregisterStandby,
} from "../../cluster/membership.ts";
import { type WireMember, headerOf } from "../../cluster/header.ts";
import type { Operation, Service, StreamOperation } from "../operation.ts";
import { localStatusRule } from "./rules.ts";

// The replica implements the service. These operations add permissions and standbys.

interface MemberList extends Readonly<Record<"members" | "joining" | "standbys", readonly WireMember[]>> {
  readonly clusterId: string;
  readonly epoch: number;
  readonly joint: boolean;
  readonly failuresTolerated: number | null;
  readonly unreachable: readonly string[];
  readonly diskFull: readonly string[];
  readonly usesRoles: boolean;
}

export const listMembers: Operation<unknown, MemberList> = {
  // Any user may list the members, because every client discovers the other nodes that way.
  ...localStatusRule,
  async run(context) {
    const { clusterId, epoch } = headerOf(context);
    const { failuresTolerated = null, ...list } = listCommon(adminHostOf(context));
    const { directory } = context;
    return {
      clusterId,
      epoch,
      ...list,
      standbys: listWireStandbys(directory),
      failuresTolerated,
      usesRoles: directory.version > 0,
    };
  },
};

export const Cluster: Omit<Service<"Cluster">, "MemberWatch"> = {
  MemberList: {
    ...listMembers,
    run: async (context, request, call) => ({
      ...(await listMembers.run(context, request, call)),
      advertisedUrl: context.host.advertisedUrl?.(),
    }),
  },
  MemberAdd: {
    ...membershipOperation(changeRpcs.MemberAdd),
    permission: ({ peerUrl }) => ({ kind: "administrator", joinUrl: peerUrl }),
  },
  MemberRemove: membershipOperation(changeRpcs.MemberRemove),
  MemberReplace: membershipOperation(changeRpcs.MemberReplace),
  MemberChange: {
    ...membershipOperation(changeRpcs.MemberChange),
    permission: ({ add }) => ({ kind: "administrator", joinUrl: add?.peerUrl }),
    isLocal: ({ set }) => set !== undefined && set !== null,
  },
  Reconfigure: {
    ...membershipOperation(changeRpcs.Reconfigure),
    // Members whose addresses have all changed regain their quorum only through this call.
    isLocal: () => true,
  },
  Upgrade: membershipOperation(changeRpcs.Upgrade),
  ReconfigurationStatus: {
    ...localStatusRule,
    run: (context, _, { deadline }) => readChangeStatus(adminHostOf(context), deadline),
  },
  Abort: {
    permission: () => administrator,
    lane: "control",
    timeoutMs: ({ requestTimeoutMs, reconfigTimeoutMs }) => requestTimeoutMs + reconfigTimeoutMs,
    run: (context, _, { deadline }) => abortChange(adminHostOf(context), deadline),
  },
};

function membershipOperation<Request>({
  decode,
  validate,
}: ChangeRpc<Request>): StreamOperation<Request & { readonly options: ReceivedOptions | null }, never, ChangeMessage> {
  return {
    permission: () => administrator,
    auditSubject: (request) => auditSubjectOf(decode(request)),
    async serve(context, request, stream) {
      const { clock, directory, requestTimeoutMs } = context;
      validate?.(request, (name, zone) =>
        directory.entries.some((entry) => entry.name === name && entry.zone === zone),
      );
      const [host, change] = [adminHostOf(context), decode(request)];
      const options = parseChangeOptions(change, request.options);
      const deadline = deadlineOf(clock, changeMsMax, stream.timeoutMs);
      rejectForbiddenPromotion(directory, change);
      const unchanged =
        change.kind === "remove"
          ? await unregisterStandby(
              context,
              change.name,
              options,
              deadlineOf(clock, requestTimeoutMs, stream.timeoutMs),
            )
          : undefined;
      if (unchanged === undefined) return streamChange(host, change, options, stream, deadline);
      stream.write({ ...doneMessage(unchanged), ...(options.dryRun && { preview: await previewChange(host) }) });
    },
  };
}

function auditSubjectOf(change: MembershipChange): string | undefined {
  if (change.kind === "replace") return `${change.oldName}: ${change.newName}`;
  if (change.kind === "set") return change.members.map(({ name }) => name).join(", ");
  return "name" in change ? change.name : undefined;
}
