import { randomUUID } from "node:crypto";
import { QuorateError } from "@quorate/client";
import type { EmbeddedNode } from "@quorate/node";
import type { Membership } from "../gateway/api.ts";
import { idOf } from "../gateway/namespace.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type { NodeLog } from "./open-node.ts";
import { type Roster, type RosterView, type Seat, hasRoomForVoter } from "./roster.ts";
import { normalizePeerUrl } from "./settings.ts";

const [invalidArgument, failedPrecondition] = [3, 9];
const seatsMax = 64;
const unhealthyReasons = new Set(["UNSAFE_RECONFIG", "MEMBER_UNREACHABLE", "NO_QUORUM"]);

/** Performs etcd's member changes on the node's cluster. A learner is a standby. */
export function createMembership(node: EmbeddedNode, roster: Roster, log: NodeLog): Membership {
  return {
    async listMembers() {
      return (await roster.read()).seats.map((seat) => ({
        id: seat.id,
        name: seat.node?.name ?? "",
        peerUrls: [seat.peerUrl],
        clientUrls: [],
        isLearner: !seat.hasJoined && (seat.admission?.isLearner === true || seat.node !== undefined),
      }));
    },
    async addMember({ peerUrls, isLearner }) {
      const [id, peerUrl] = [idOf(randomUUID()), parsePeerUrls(peerUrls)];
      await roster.update((admissions, view) => {
        requireUnusedUrl(view, peerUrl);
        if (view.seats.length >= seatsMax) throw refusal(`a cluster can have at most ${seatsMax} members`);
        return [...admissions, { id: String(id), peerUrl, isLearner }];
      });
      return { id, name: "", peerUrls: [peerUrl], clientUrls: [], isLearner };
    },
    removeMember: (id) => removeMember(node, roster, id, log),
    async promoteMember(id) {
      const view = await roster.read();
      const seat = findSeat(view, id);
      if (seat.hasJoined) throw refusal("etcdserver: can only promote a learner member");
      if (seat.node === undefined)
        throw refusal("etcdserver: can only promote a learner member which is in sync with leader");
      if (!hasRoomForVoter(view.cluster))
        throw refusal("a cluster with a witness has at most two other members; remove a member first");
      await node.addMember(seat.node.name, seat.peerUrl).catch(throwRefusal(`promote ${seat.node.name}`, log));
    },
    async updateMember({ id, peerUrls }) {
      const peerUrl = parsePeerUrls(peerUrls);
      await roster.update((admissions, view) => {
        const seat = findSeat(view, id);
        if (seat.peerUrl === peerUrl) return admissions;
        requireUnusedUrl(view, peerUrl);
        if (seat.hasJoined) {
          throw refusal(
            `a member updates its own peer URL; restart it with --initial-advertise-peer-urls ${peerUrl} and matching --listen-peer-urls`,
          );
        }
        if (seat.node !== undefined) throw refusal("stop the learner before you change its peer URL");
        return admissions.map((each) => (each.id === String(id) ? { ...each, peerUrl } : each));
      });
    },
  };
}

async function removeMember(node: EmbeddedNode, roster: Roster, id: bigint, log: NodeLog): Promise<void> {
  // If the member has just joined, this records its name, so that its admission ends with it.
  if (isUnsettled(findSeat(await roster.read(), id))) {
    await roster.update((admissions, view) => {
      const { hasJoined, peerUrl } = findSeat(view, id);
      if (hasJoined) return admissions;
      if (view.cluster.joining.some((member) => member.peerUrl === peerUrl))
        throw refusal("the member is joining; try again when it has finished, or stop it first");
      return admissions.filter((admission) => admission.id !== String(id));
    });
  }
  const { cluster, seats } = await roster.read();
  const leaving = seats.find((seat) => seat.id === id)?.node;
  if (leaving === undefined) return;
  // Swapping in a member that waits for room keeps two copies of the data at all times.
  const successor = seats.find((seat) => !seat.hasJoined && seat.node && !seat.admission?.isLearner)?.node;
  await (successor === undefined || hasRoomForVoter(cluster)
    ? node.removeMember(leaving.name)
    : node.replaceMember(leaving.name, successor.name, successor.peerUrl, { role: "voter" })
  ).catch(throwRefusal(`remove ${leaving.name}`, log));
}

/** Whether the admission of a member does not have its name yet. */
export function isUnsettled({ admission }: Seat): boolean {
  return admission !== undefined && admission.name === undefined;
}

function findSeat({ seats }: RosterView, id: bigint): Seat {
  const seat = seats.find((each) => each.id === id);
  if (seat === undefined) throw etcdError("memberNotFound");
  return seat;
}

function parsePeerUrls(urls: readonly string[]): string {
  if (urls.length > 1) throw new EtcdError(invalidArgument, `a member must have one peer URL, got ${urls.length}`);
  const url = normalizePeerUrl(urls[0] ?? "");
  if (url === undefined) throw new EtcdError(invalidArgument, "etcdserver: given member URLs are invalid");
  return url;
}

function requireUnusedUrl({ seats }: RosterView, url: string): void {
  if (seats.some(({ peerUrl }) => peerUrl === url)) throw refusal("etcdserver: Peer URLs already exists");
}

function refusal(message: string): EtcdError {
  return new EtcdError(failedPrecondition, message);
}

/** Clients retry when they see the exact text of etcd's error, so its cause can only go to the log. */
function throwRefusal(action: string, log: NodeLog): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof QuorateError && error.outcome === "not-applied")) throw error;
    if (!unhealthyReasons.has(error.reason)) throw refusal(error.message);
    log({ level: "warn", message: `refusing to ${action}: ${error.message}` });
    throw etcdError("unhealthy");
  };
}
