import { membersOf } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { OperationError, type ReplicaStatus, removeMember } from "@quorate/replica";
import type { Services } from "@quorate/services/internal";
import { messageOf, sleep, withJitter, withTimeout } from "@quorate/primitives";
import type { GrpcServer } from "../../grpc/server.ts";
import type { Host } from "../host.ts";
import { standbyFile } from "../metadata-files.ts";

/**
 * How long the embedding program's pending calls, and then unregistering from the cluster, may delay a standby's
 * shutdown.
 */
const withdrawMs = 1_000;

/** How long a voter may take to leave. */
const leaveMs = 60_000;

/** The errors of a removal that meets another change, as when several voters leave at once, and the pause after one. */
const conflictReasons: ReadonlySet<string> = new Set(["RECONFIG_IN_PROGRESS", "EPOCH_MISMATCH", "RECONFIG_ABORTED"]);
const conflictPauseMs = 200;

interface DepartureContext {
  readonly grpc: Pick<GrpcServer, "drain">;
  readonly host: Pick<Host, "begun">;
  readonly dataDirectory: string;
}

/**
 * Notifies the cluster that this node is stopping. A voter that will not return transfers its vote to a standby (G7),
 * or else removes itself. Resolves with the error if it remains a member.
 */
export async function announceDeparture(
  services: Services,
  context: DepartureContext,
  isLeaving: boolean,
): Promise<Error | undefined> {
  const { role, autopilot, clock, name } = services;
  if (role.current === undefined) return undefined;
  if (role.current === "standby") await unregisterStandby(services, context);
  if (!isLeaving) return undefined;
  // The program's pending calls need this node to be a member.
  await withTimeout(clock, withdrawMs, Promise.resolve(context.host.begun));
  const before = services.replica().status();
  const deadline = clock.now() + leaveMs;
  try {
    if (!(await autopilot.leave(deadline))) await removeSelf(services, deadline);
  } catch (cause) {
    if (!(cause instanceof OperationError)) throw cause;
    // The other members can still complete a handover that has begun.
    const outcome = services.replica().status().configuration?.kind === "joint" ? "unknown" : cause.outcome;
    const state = outcome === "not-applied" ? "remains" : "may remain";
    const next = "start it again, or remove or replace it through a voter";
    const message = `${name} could not leave its cluster, and ${state} a member: ${messageOf(cause)}; ${next}`;
    return new OperationError(cause.reason, outcome, message, cause.metadata);
  }
  await saveStandbyRegistration(services, context, before);
  return undefined;
}

async function removeSelf({ replica, name, clock, random }: Services, deadline: number): Promise<void> {
  while (replica().status().stage.kind !== "retired") {
    try {
      await removeMember(replica(), name, deadline);
      return;
    } catch (error) {
      if (replica().status().stage.kind === "retired") return;
      if (!(error instanceof OperationError) || !conflictReasons.has(error.reason) || clock.now() >= deadline)
        throw error;
    }
    await sleep(clock, withJitter(conflictPauseMs, 0.5, random.uint32() / 2 ** 32));
  }
}

/**
 * Records this former voter as a standby, so that it restarts as one even if no member can confirm by then that it may
 * return (G8).
 */
async function saveStandbyRegistration(
  { replica, log }: Services,
  { dataDirectory }: DepartureContext,
  { cluster, configuration, store }: ReplicaStatus,
): Promise<void> {
  const url = configuration && findMember(configuration, store)?.address;
  const { configuration: current, stage } = replica().status();
  if (cluster === undefined || url === undefined || current === undefined || stage.kind !== "retired") return;
  await standbyFile
    .write(dataDirectory, { cluster, url, seeds: membersOf(current).map(({ address }) => address) })
    .catch((error: unknown) => log.warn({ err: error }, "failed to write quorate-standby.json"));
}

/** Unregisters a standby, so that it is not promoted. */
async function unregisterStandby(
  { relay, health, watchers, clock }: Services,
  { grpc, host }: DepartureContext,
): Promise<void> {
  // Voters reject calls proxied by an unregistered standby, so its clients must switch to other nodes first.
  health.stop();
  await withTimeout(clock, withdrawMs, Promise.resolve(host.begun));
  grpc.drain();
  watchers.drain();
  relay.drain();
  await relay.registration.withdraw(clock.now() + withdrawMs);
}
