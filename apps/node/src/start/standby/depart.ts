import { findMember, membersOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import type { Services } from "@quorate/services/internal";
import { withTimeout } from "@quorate/primitives";
import type { GrpcServer } from "../../grpc/server.ts";
import type { Host } from "../host.ts";
import { standbyFile } from "../metadata-files.ts";

/**
 * How long the embedding program's pending calls, and then unregistering from the cluster, may delay a standby's
 * shutdown.
 */
const withdrawMs = 1_000;

/** How long a voter that leaves waits for a standby to take over. */
const leaveMs = 60_000;

interface DepartureContext {
  readonly grpc: Pick<GrpcServer, "drain">;
  readonly host: Pick<Host, "begun">;
  readonly dataDirectory: string;
}

/**
 * Notifies the cluster that this node is stopping. A voter that will not return transfers its vote to a standby (G7).
 */
export async function announceDeparture(
  services: Services,
  context: DepartureContext,
  isLeaving: boolean,
): Promise<void> {
  const { role, autopilot, clock, log, name } = services;
  if (role.current === undefined) return;
  if (role.current === "standby") await unregisterStandby(services, context);
  if (!isLeaving) return;
  // The program's pending calls need this node to be a member.
  await withTimeout(clock, withdrawMs, Promise.resolve(context.host.begun));
  const before = services.replica().status();
  if (await autopilot.leave(clock.now() + leaveMs)) return await saveStandbyRegistration(services, context, before);
  const next =
    role.current === "witness"
      ? "autopilot never replaces a witness, so use `quorate member replace`"
      : "`quorate autopilot status` shows the reason";
  log.warn(`${name} could not hand over its vote, and remains a member; ${next}`);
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
