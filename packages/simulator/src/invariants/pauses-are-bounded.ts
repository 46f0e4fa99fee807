import type { Frame, KeyRange } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import type { Invariant } from "./invariant.ts";

/** What the notices that a node has received say about one pause. */
interface Pause extends KeyRange {
  readonly sinceMs: number;
  expiresAtMs: number;
}

/** Timers are rounded up. */
const roundingMs = 1;

/**
 * L6, L7: a write waits only for a pause that covers one of its keys and began before it, only until that expires, and
 * for at most half of its time. A node may ignore the notice that ends a pause early, so those are not counted.
 */
export function pausesAreBounded(now: () => number): Invariant {
  const pausesByNode = new Map<string, Map<string, Pause>>();
  const nodeOf = new Map<string, string>();
  const record = (node: string, { messages }: Frame): void => {
    for (const { body } of messages) {
      if (body.kind !== "pause" || body.ttlMs === 0) continue;
      const pause = pausesByNode
        .getOrInsertComputed(node, () => new Map())
        .getOrInsert(`${body.process} ${body.id}`, { from: body.from, end: body.end, sinceMs: now(), expiresAtMs: 0 });
      pause.expiresAtMs = Math.max(pause.expiresAtMs, now() + body.ttlMs);
    }
  };
  return {
    name: "a write waits only for a pause of its keys, and not for long",
    rule: "L6, L7",
    onArrived(frame, { node }) {
      nodeOf.set(frame.from.process, frame.from.node);
      record(node, frame);
    },
    onWritePaused({ node, keys, processes, durationMs, timeoutMs, hasStalled }) {
      const what = `${node} delayed a write to ${keys.join(", ")} for ${durationMs} ms`;
      if (!hasStalled && durationMs > Math.max(0, timeoutMs) / 2 + roundingMs) return `${what} of its ${timeoutMs} ms`;
      // The notices of a node's own lists need not appear on the network.
      if (processes.some((process) => (nodeOf.get(process) ?? node) === node)) return undefined;
      const covering = [...(pausesByNode.get(node)?.values() ?? [])].filter(
        (pause) => pause.sinceMs <= now() - durationMs && keys.some((key) => covers(pause, key)),
      );
      if (covering.length === 0) return `${what}, although no pause covered it`;
      const isOverdue = covering.every(({ expiresAtMs }) => now() > expiresAtMs + roundingMs);
      return isOverdue && !hasStalled ? `${what}, although its pauses had expired` : undefined;
    },
  };
}

function covers({ from, end }: KeyRange, key: string): boolean {
  return compareKeys(key, from) >= 0 && (end === undefined || compareKeys(key, end) < 0);
}
