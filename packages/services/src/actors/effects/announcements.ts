import { tuning } from "@quorate/replica/internal";
import { askOtherVoters, decodeJson, encodeJson, encodeTagged, peerProtocol } from "../../store/base/commands.ts";
import { phaseLatencyMs } from "../../store/base/context.ts";
import type { EffectContext } from "./context.ts";
import type { WaitingEffect } from "./effect-entries.ts";
import { admitAndReadEffects } from "./store.ts";

// A node whose store missed a write does not know its effects, and may be the only one with a worker. The nodes that
// know them therefore announce the effects that stay unclaimed (R34). An announcement only prompts a read.

const { windowMsMin, transactionPhases, waitFraction } = tuning;

type Announced = readonly (readonly [register: string, topic: string])[];

/** Announces unclaimed effects to the other voters, and rereads the instances that those report as stale. */
export async function announceEffects(node: EffectContext, effects: readonly WaitingEffect[]): Promise<void> {
  if (node.replica().status().stage.kind !== "member") return;
  const announced: Announced = effects.map(({ register, topic }) => [register, topic]);
  const timeoutMs = readTimeoutMs(node) / waitFraction;
  const responses = await askOtherVoters(node, encodeTagged(peerProtocol.announcement, announced), timeoutMs);
  const stale = responses.flatMap((response) => (response.length > 0 ? decodeJson<readonly string[]>(response) : []));
  await readInstances(node, stale);
}

/**
 * Reads the announced instances whose effects this node's workers would miss. Responds with the instances that turn out
 * to have no such effect.
 */
export async function serveAnnouncement(node: EffectContext, request: Uint8Array): Promise<Uint8Array> {
  const { effects } = node;
  const isMissing = ([register, topic]: Announced[number]): boolean => effects.lacks(register, topic);
  const announced = decodeJson<Announced>(request.subarray(1));
  for (const [register, topic] of announced) effects.offerAgain(register, topic);
  const missing = announced.filter(isMissing);
  const registers = missing.map(([register]) => register);
  await readInstances(node, registers);
  return encodeJson(missing.filter(isMissing).map(([register]) => register));
}

function readTimeoutMs(node: EffectContext): number {
  return Math.max(windowMsMin, transactionPhases * phaseLatencyMs(node));
}

async function readInstances(node: EffectContext, registers: readonly string[]): Promise<void> {
  const deadline = node.clock.now() + readTimeoutMs(node);
  await Promise.allSettled([...new Set(registers)].map((register) => admitAndReadEffects(node, register, deadline)));
}
