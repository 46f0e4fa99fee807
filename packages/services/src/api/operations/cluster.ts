import { type Progress, levelOf } from "@quorate/membership";
import type {
  ChangeOptionsReceived,
  ChangeProgress,
  MemberChangeRequestReceived,
  MemberReceived,
} from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { administrator, anyUser } from "../../store/auth/context.ts";
import { deadlineOf } from "../../store/base/context.ts";
import { invalidArgument } from "../../store/base/error.ts";
import {
  type MembershipChange,
  changeMembers,
  listWireStandbys,
  rejectForbiddenPromotion,
  runningChange,
  unregisterStandby,
} from "../../cluster/membership.ts";
import { type WireMember, headerOf, toWireMembers, describeMembers, membershipOf } from "../../cluster/header.ts";
import { previewChange } from "../../cluster/change-preview.ts";
import { currentHealth } from "../../cluster/health/checks.ts";
import type { Encodable, Operation, Service, StreamOperation } from "../operation.ts";
import { parseUint64 } from "./fields.ts";

/** A membership change takes as long as copying the data does, so only the client's deadline and this limit bound it. */
const changeMsMax = 24 * 60 * 60 * 1000;

/** Progress messages are dropped while this many wait for a slow client. */
const unsentMax = 64;

type WireProgress = Encodable<ChangeProgress>;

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
  permission: () => anyUser,
  isLocal: () => true,
  lane: "control",
  async run(context) {
    const { clusterId, epoch } = headerOf(context);
    const { failuresTolerated = null, unreachable } = currentHealth(context);
    return {
      clusterId,
      epoch,
      ...describeMembers(context),
      standbys: listWireStandbys(context.directory),
      failuresTolerated,
      unreachable,
      diskFull: context.replica().status().full ?? [],
      usesRoles: context.directory.version > 0,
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
    ...membershipOperation(({ name, peerUrl }) => ({ kind: "add", name, peerUrl })),
    permission: ({ peerUrl }) => ({ kind: "administrator", joinUrl: peerUrl }),
  },
  MemberRemove: membershipOperation(({ name }) => ({ kind: "remove", name })),
  MemberReplace: membershipOperation(({ oldName, newName, peerUrl }) => ({
    kind: "replace",
    oldName,
    newName,
    peerUrl,
  })),
  MemberChange: {
    ...membershipOperation(parseChangeWithRoles, (context, { add, replace, set }) =>
      rejectNewZones(context, set?.members ?? [add ?? replace?.member]),
    ),
    permission: ({ add }) => ({ kind: "administrator", joinUrl: add?.peerUrl }),
    isLocal: ({ set }) => set !== undefined && set !== null,
  },
  Reconfigure: {
    ...membershipOperation(
      ({ members }) => ({ kind: "set", members }),
      (context, { members }) => {
        rejectWitness(members);
        rejectNewZones(context, members);
      },
    ),
    // Members whose addresses have all changed regain their quorum only through this call.
    isLocal: () => true,
  },
  Upgrade: membershipOperation(() => ({ kind: "upgrade" })),
  ReconfigurationStatus: {
    permission: () => anyUser,
    isLocal: () => true,
    lane: "control",
    async run(context) {
      const running = runningChange(context.replica());
      const { lastChange: lastEnd = "" } = context.replica().status();
      if (running === undefined) return { inProgress: false, lastEnd };
      const { progress, membership } = running;
      return {
        inProgress: true,
        progress: progress && toWireProgress(progress),
        old: toWireMembers(context, membership.members),
        new: toWireMembers(context, membership.joining),
        lastEnd,
      };
    },
  },
  Abort: {
    permission: () => administrator,
    lane: "control",
    timeoutMs: ({ requestTimeoutMs, reconfigTimeoutMs }) => requestTimeoutMs + reconfigTimeoutMs,
    async run(context, _, { deadline }) {
      const { configuration } = await context.replica().abort(deadline);
      const { members } = membershipOf(configuration);
      // This node may not have adopted the epoch yet: a joining node that the abort excludes learns of it last.
      return { header: { ...headerOf(context), epoch: configuration.epoch }, members: toWireMembers(context, members) };
    },
  },
};

/** Declares a membership change, which streams its progress. Cancelling the call ends the stream, not the change. */
function membershipOperation<Request extends { readonly options: ChangeOptionsReceived | null }>(
  decode: (request: Request) => MembershipChange,
  validate?: (context: RequestContext, request: Request) => void,
): StreamOperation<Request, never, WireProgress> {
  return {
    permission: () => administrator,
    auditSubject: (request) => auditSubjectOf(decode(request)),
    async serve(context, request, stream) {
      validate?.(context, request);
      const { expectedEpoch: epoch, dryRun = false, allowDegraded = false } = request.options ?? {};
      const expectedEpoch = epoch === undefined ? undefined : parseUint64("expected_epoch", epoch);
      let lastProgress: Progress | undefined;
      const onProgress = (progress: Progress): void => {
        lastProgress = progress;
        // The DONE phase is not sent here, but once the change has finished, so that it arrives exactly once and last.
        if (progress.phase !== "DONE" && stream.unsent < unsentMax) stream.write(toWireProgress(progress));
      };
      const deadline = deadlineOf(context.clock, changeMsMax, stream.timeoutMs);
      const options = { expectedEpoch, dryRun, allowDegraded };
      const change = decode(request);
      rejectForbiddenPromotion(context.directory, change);
      const requestDeadline = deadlineOf(context.clock, context.requestTimeoutMs, stream.timeoutMs);
      const configuration =
        (change.kind === "remove"
          ? await unregisterStandby(context, change.name, options, requestDeadline)
          : undefined) ?? (await changeMembers(context, change, options, onProgress, deadline)).configuration;
      const { keysDone = 0, keysTotal = 0, bytesDone = 0, silent = [] } = lastProgress ?? {};
      const reached = { epoch: configuration.epoch, level: levelOf(configuration), silent: [...silent] };
      const preview = dryRun && change.kind !== "upgrade" && (await previewChange(context, lastProgress?.preview));
      stream.write({ phase: "DONE", keysDone, keysTotal, bytesDone, ...reached, ...(preview && { preview }) });
    },
  };
}

/** Rejects the witness role in Reconfigure. Only MemberChange assigns roles. */
function rejectWitness(members: readonly MemberReceived[]): void {
  const witness = members.find(({ role }) => role === "witness");
  if (witness === undefined) return;
  throw invalidArgument(
    "role",
    `Reconfigure does not accept the role "witness", got it for ${witness.name}; use MemberChange, or omit the role of an existing witness`,
  );
}

/** A request may repeat the zones that MemberList reported, but cannot set one. */
function rejectNewZones({ directory }: RequestContext, members: readonly (MemberReceived | null | undefined)[]): void {
  for (const { name, zone } of members.flatMap((member) => member ?? [])) {
    if (zone === "" || directory.entries.some((entry) => entry.name === name && entry.zone === zone)) continue;
    throw invalidArgument(
      "zone",
      `a request cannot set the zone of ${name}, got ${JSON.stringify(zone)}; start the node with --zone`,
    );
  }
}

function parseChangeWithRoles({ add, replace, set }: MemberChangeRequestReceived): MembershipChange {
  if (add) return { kind: "add", name: add.name, peerUrl: add.peerUrl, role: add.role };
  if (set) return { kind: "set", members: set.members };
  if (!replace) return { kind: "missing" };
  const { name = "", peerUrl = "", role } = replace.member ?? {};
  return { kind: "replace", oldName: replace.oldName, newName: name, peerUrl, role };
}

function auditSubjectOf(change: MembershipChange): string | undefined {
  if (change.kind === "replace") return `${change.oldName}: ${change.newName}`;
  if (change.kind === "set") return change.members.map(({ name }) => name).join(", ");
  return "name" in change ? change.name : undefined;
}

function toWireProgress(progress: Progress): WireProgress {
  const { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch } = progress;
  return { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch };
}
