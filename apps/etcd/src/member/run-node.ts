import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "@quorate/client";
import type { EmbeddedNode } from "@quorate/node";
import { messageOf } from "@quorate/primitives";
import { isUnsettled } from "./membership.ts";
import { type NodeContext, explain, openMemberNode, removedRefusal } from "./open-node.ts";
import { Roster, type Seat, hasRoomForVoter } from "./roster.ts";

export interface NodeObserver {
  onReady(node: EmbeddedNode, roster: Roster, memberId: bigint): void;
  /** The node runs until the signal is aborted, so that the call that removed it can finish. */
  onRemoved(): void;
}

const checkIntervalMs = 250;

/** Runs a member's node until the signal is aborted or the node has left its cluster. Rejects if it fails. */
export async function runNode(context: NodeContext, observer: NodeObserver): Promise<void> {
  const { signal, settings } = context;
  const node = await openMemberNode(context).catch((error: unknown) => {
    if (signal.aborted) return undefined;
    // `open` aborts itself if the node learns that it was removed while it was down.
    throw error instanceof Error && error.name === "AbortError" ? removedRefusal(settings) : error;
  });
  if (node === undefined) return;
  const ended = new AbortController();
  void node.closed.then(() => ended.abort());
  if (signal.aborted) void node.close();
  signal.addEventListener("abort", () => void node.close());
  await followSeat(node, { ...context, signal: AbortSignal.any([signal, ended.signal]) }, observer).catch(
    async (error: unknown) => {
      await node.close();
      throw error;
    },
  );
  const end = await node.closed;
  if (end.reason !== "failed") return;
  if (end.error instanceof QuorateError && end.error.reason === "STORE_MISMATCH") throw explain(end.error, settings);
  throw new Error(`the node failed: ${messageOf(end.error)}`, { cause: end.error });
}

/** Completes the node's admission, and then waits for its removal. */
async function followSeat(node: EmbeddedNode, { settings, log, signal }: NodeContext, observer: NodeObserver) {
  const roster = new Roster(node, settings.namespace);
  const isSelf = (member: Seat["node"]): boolean => member?.name === node.name;
  let known: Seat | undefined;
  let lastProblem: string | undefined;
  const isListed = async (): Promise<boolean> => {
    if (known !== undefined && !isUnsettled(known)) return (await node.members()).members.some(isSelf);
    const { cluster, seats, revision } = await roster.read({ signal });
    const seat =
      seats.find((each) => (each.hasJoined ? isSelf(each.node) : each.peerUrl === node.url)) ??
      seats.find((each) => each.node === undefined && each.admission?.learnerName === node.name);
    if (seat === undefined) return false;
    if (known === undefined && !seat.hasJoined) await recordLearner(roster, seat, node);
    if (settings.isWitness && revision === undefined) await roster.update((admissions) => admissions);
    if (known === undefined) observer.onReady(node, roster, seat.id);
    known = seat;
    if (seat.hasJoined && isUnsettled(seat)) await roster.update((admissions) => admissions);
    if (seat.hasJoined || seat.admission?.isLearner === true || cluster.joint) return true;
    if (!hasRoomForVoter(cluster))
      throw new Error("a cluster with a witness has at most two other members; waiting for `etcdctl member remove`");
    await node.addMember(node.name, node.url, { signal });
    return true;
  };
  for (; !signal.aborted; await sleep(checkIntervalMs)) {
    try {
      if (!(await isListed())) break;
    } catch (error) {
      if (signal.aborted || (error instanceof QuorateError && error.reason === "NOT_A_MEMBER")) break;
      const message = `cannot complete the membership yet: ${messageOf(error)}`;
      if (message !== lastProblem) log({ level: "warn", message });
      lastProblem = message;
    }
  }
  if (signal.aborted && (await node.closed).reason !== "removed") return;
  if (known === undefined) throw removedRefusal(settings);
  log({ level: "info", message: `${node.name} is no longer a member; stopping` });
  observer.onRemoved();
}

/** Stores the name and the current URL of a node that has not joined yet in its admission. */
async function recordLearner(roster: Roster, { admission }: Seat, { name, url }: EmbeddedNode): Promise<void> {
  if (admission?.learnerName === name && admission.peerUrl === url) return;
  await roster.update((admissions) =>
    admissions.map((each) => (each.id === admission?.id ? { ...each, learnerName: name, peerUrl: url } : each)),
  );
}
