import { type Applied, type Change, type Command, PendingDecision } from "@quorate/replica";
import { clusterTime } from "../../store/base/cluster-time.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { randomId } from "../../store/base/random.ts";
import { decodeStamp } from "../transitions/code-stamp.ts";
import { type PendingEffect, activeWorkOf, encodeTag, parseTag } from "../transitions/tag.ts";
import { claimableEffects, formatClaim, startDeadline, withClaim } from "./attempts.ts";
import type { EffectContext } from "./context.ts";
import type { LocalWorker } from "./local-workers.ts";
import { topicOf } from "./effect-entries.ts";
import { isLeaseRecent } from "./worker-lease.ts";

/** The worker and the claim that are reserved for each effect, by its id. */
type ReservedWorkers = Map<string, { readonly worker: LocalWorker; readonly claim: string }>;

/** What one run of a change has written. */
interface Written {
  readonly tag: string | undefined;
  readonly claimed: readonly PendingEffect[];
}

/**
 * Changes an instance, and in the same write claims its ready effects for workers that are waiting at this node. That
 * saves a Paxos round per effect. A worker learns of a claim only after the write is committed (R34).
 */
export function changeWithHandoff<Output extends object>(
  node: EffectContext,
  register: string,
  change: Change<Output>,
  deadline: number,
  command?: Command<Output>,
): Promise<Applied<Output>> {
  const commit = (each: Change<Output>) => node.replica().change(register, each, deadline, command);
  return node.effects.workers.serves(instanceOf(register).machine)
    ? commitAndDeliver(node, register, change, commit)
    : commit(change);
}

async function commitAndDeliver<Output extends object>(
  node: EffectContext,
  register: string,
  change: Change<Output>,
  commit: (change: Change<Output>) => Promise<Applied<Output>>,
): Promise<Applied<Output>> {
  const reservedWorkers: ReservedWorkers = new Map();
  // The change may run several times, or on another node. The identity of its output shows which run was chosen.
  const runs = new Map<Output, Written>();
  let applied: Applied<Output> | undefined;
  try {
    applied = await commit((current) => {
      const decision = change(current);
      if (decision instanceof PendingDecision || decision.kind !== "write") return decision;
      if (decision.tag === undefined) return decision;
      const [output, written] = [
        { ...decision.output },
        claimForWorkers(node, register, decision.tag, reservedWorkers),
      ];
      runs.set(output, written);
      return { kind: "write", payload: decision.payload, tag: written.tag, output };
    });
    return applied;
  } finally {
    const written = applied && runs.get(applied.output);
    for (const { worker, claim } of reservedWorkers.values()) {
      const effect = written?.claimed.find((each) => each.claim === claim);
      if (effect !== undefined) node.effects.workers.deliver(worker, { register, effect });
      else {
        worker.unsent.delete(claim);
        worker.receiver.wake();
        // After an error, the write may have been committed nevertheless.
        if (applied === undefined) worker.receiver.release(register, claim);
      }
    }
  }
}

function claimForWorkers(
  node: EffectContext,
  register: string,
  text: string | undefined,
  reservedWorkers: ReservedWorkers,
): Written {
  const tag = parseTag(text);
  if (tag.effects === undefined) return { tag: text, claimed: [] };
  const now = clusterTime(node);
  const claimed = claimableEffects(activeWorkOf(tag).effects ?? [])
    .filter((effect) => effect.attempt === 0 && effect.limit === undefined && now < startDeadline(effect))
    .map((effect) => {
      const claim = reservedWorkers.get(effect.id)?.claim ?? reserve(node, register, effect, reservedWorkers);
      return claim === undefined ? undefined : withClaim(effect, claim, now);
    })
    .filter((effect) => effect !== undefined);
  if (claimed.length === 0) return { tag: text, claimed };
  const effects = tag.effects.map((effect) => claimed.find(({ id }) => id === effect.id) ?? effect);
  return { tag: encodeTag({ ...tag, effects }), claimed };
}

/** Reserves capacity of a worker, and returns the claim; undefined if no worker is available. */
function reserve(
  node: EffectContext,
  register: string,
  effect: PendingEffect,
  reservedWorkers: ReservedWorkers,
): string | undefined {
  const { ready, workers } = node.effects;
  const { machine } = instanceOf(register);
  const { version } = decodeStamp(effect.code, node.machines.get(machine));
  const queues = ready.admitting({ register, version, topic: topicOf(machine, effect.type, false) });
  // A new effect must not overtake those that are waiting for the same worker.
  const worker = workers.select(
    queues,
    (each) => isLeaseRecent(node, each.receiver.lease) && !ready.hasReady(each.queues),
  );
  if (worker === undefined) return undefined;
  const claim = `${formatClaim(worker.receiver.lease.key, randomId(node.random, 6))}0`;
  worker.unsent.add(claim);
  reservedWorkers.set(effect.id, { worker, claim });
  return claim;
}
