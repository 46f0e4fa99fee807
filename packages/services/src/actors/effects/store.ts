import { type Change, PendingDecision } from "@quorate/replica";
import { type PendingEffect, activeWorkOf, parseActiveWork, parseTag, writeWithTag } from "../transitions/tag.ts";
import { describeLimitExcess } from "../transitions/work-limits.ts";
import type { EffectContext } from "./context.ts";
import { type Thrown, withStack } from "./stacks.ts";

// Linearizable access to the effects of an instance. Each result also updates this node's index of pending effects.

/** Reads the pending effects of an instance, except those that a pause holds. */
export async function readEffects(
  node: EffectContext,
  register: string,
  deadline: number,
): Promise<readonly PendingEffect[]> {
  const updateIndex = node.effects.observe(register);
  const tag = (await node.replica().read(register, deadline))?.tag;
  updateIndex(tag, false);
  return parseActiveWork(tag).effects ?? [];
}

/** Like {@link readEffects}, for work that has no permit for the register. */
export function admitAndReadEffects(
  node: EffectContext,
  register: string,
  deadline: number,
): Promise<readonly PendingEffect[]> {
  return node.gate.run("machines", [register], deadline, () => readEffects(node, register, deadline));
}

/**
 * Atomically replaces some effects of an instance, and keeps its state. `update` must be pure, and returns effects that
 * replace those with the same id. Resolves with the replacements that were written. Nothing is written if the
 * instance would exceed the multiple `fillMax` of its limits. `thrown` is stored as the error of the first replacement.
 */
export async function updateEffects(
  node: EffectContext,
  register: string,
  update: (effects: readonly PendingEffect[]) => readonly PendingEffect[],
  deadline: number,
  { fillMax, thrown }: { readonly fillMax?: number; readonly thrown?: Thrown | undefined } = {},
): Promise<readonly PendingEffect[]> {
  const change: Change<{ updated: readonly PendingEffect[]; tag: string | undefined }> = (current) => {
    if (current instanceof PendingDecision) return current as PendingDecision<never>;
    const tag = parseTag(current?.tag);
    const updated = update(activeWorkOf(tag).effects ?? []);
    if (current === undefined || updated.length === 0) return { kind: "keep", output: { updated, tag: current?.tag } };
    const effects = (tag.effects ?? []).map((effect) => updated.find(({ id }) => id === effect.id) ?? effect);
    const stacks = thrown ? withStack(tag.stacks, updated[0] as PendingEffect, thrown) : tag.stacks;
    const write = writeWithTag(current, { ...tag, effects, stacks });
    const excess = fillMax && describeLimitExcess(write.payload, { ...tag, effects }, node.valueBytesMax, fillMax);
    if (excess) return { kind: "keep", output: { updated: [], tag: current.tag } };
    return { ...write, output: { updated, tag: write.tag } };
  };
  const updateIndex = node.effects.observe(register);
  const { output } = await node.replica().change(register, change, deadline);
  updateIndex(output.tag, output.updated.length > 0);
  return output.updated;
}
