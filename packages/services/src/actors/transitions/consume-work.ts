import { type Change, PendingDecision } from "@quorate/replica";
import {
  type NamedAlarm,
  type PendingEffect,
  type PendingMessage,
  type Tag,
  activeWorkOf,
  isSameAlarm,
  parseTag,
  writeWithTag,
} from "./tag.ts";

// Pure functions that remove an alarm, message or effect from its instance, in the same write as the result of its
// transition.

/** Returns an instance's metadata without one alarm, message or effect; undefined if that item has ended or is held. */
export type Removal = (tag: Tag) => Tag | undefined;

/** The output of a change whose work was no longer pending. */
export interface Ended {
  readonly kind: "ended";
}

/** Removes an alarm, but not a later one with the same name. A recurring alarm advances to its next run instead. */
export function alarmRemoval(expected: NamedAlarm): Removal {
  return (tag) => {
    const { [expected.name]: alarm, ...others } = activeWorkOf(tag).alarms ?? {};
    const next = alarm?.schedule && expected.run && { ...alarm, at: expected.run.nextAt };
    const alarms = next ? { ...tag.alarms, [expected.name]: next } : others;
    return alarm !== undefined && isSameAlarm(alarm, expected) ? { ...tag, alarms } : undefined;
  };
}

/** Removes messages, if all of them are still in the outbox. */
export function messageRemoval(messages: readonly PendingMessage[]): Removal {
  const keys = new Set(messages.map(({ key }) => key));
  return (tag) => {
    const { outbox = [] } = activeWorkOf(tag);
    if (outbox.filter(({ key }) => keys.has(key)).length < keys.size) return undefined;
    return { ...tag, outbox: (tag.outbox ?? []).filter(({ key }) => !keys.has(key)) };
  };
}

/** Removes the effect with this id, if it satisfies `isCurrent`. */
export function effectRemoval(id: string, isCurrent: (effect: PendingEffect) => boolean): Removal {
  return (tag) => {
    const { effects = [] } = tag;
    if (activeWorkOf(tag).effects?.some((effect) => effect.id === id) !== true) return undefined;
    const remaining = effects.filter((effect) => effect.id !== id || !isCurrent(effect));
    return remaining.length < effects.length ? { ...tag, effects: remaining } : undefined;
  };
}

/**
 * Removes pending work and runs its transition in one change, so that the transition runs exactly once (R75, R34). If the
 * transition writes nothing, the work stays pending unless `isFinished` accepts the output.
 */
export function consumeWork<Output>(
  remove: Removal,
  change: Change<Output>,
  isFinished: (output: Output) => boolean,
): Change<Output | Ended> {
  return (current) => {
    if (current instanceof PendingDecision) return change(current);
    const remaining = remove(parseTag(current?.tag));
    if (current === undefined || remaining === undefined) return { kind: "keep", output: { kind: "ended" } };
    const removal = writeWithTag(current, remaining);
    const { payload, revision, version } = current;
    const decision = change({ payload, revision, version, tag: removal.tag });
    if (decision instanceof PendingDecision || decision.kind !== "keep" || !isFinished(decision.output))
      return decision;
    return { ...removal, output: decision.output };
  };
}

/** Stands in for a transition that is absent or cannot run. It writes nothing. */
export function noopChange<const Output>(output: Output): Change<Output> {
  return (current) =>
    current instanceof PendingDecision ? (current as PendingDecision<Output>) : { kind: "keep", output };
}
