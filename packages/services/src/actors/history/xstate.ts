import type { HistoryCrash, HistoryEntry, HistoryWork, InstanceHistory, StartedEffect } from "@quorate/machine";

// Translates the generated names that `@quorate/xstate` stores into those of the user's chart. It works on stored data,
// so that it also covers the instances that are already stored.

type Effect = Pick<StartedEffect, "type" | "input" | "onDone"> & { readonly name: string };
type InlineCall = { readonly code?: { readonly type?: unknown } } | null | undefined;

const inlineType = "xstate.inline";
const adapterTransitions = ["send", "start", "delayed", "resolved", "rejected", "acted"];
const stateFields = ["value", "context", "status", "output", "error"];

/** The name of the promise actor or action that an effect runs. Any other effect keeps its name. */
export function labelOf({ name, type, input, onDone }: Effect): string {
  const isAdapted = onDone === "resolved" || onDone === "acted" || type.startsWith("xstate.");
  if (!isAdapted || !/^(x|action):\d+$/.test(name)) return name;
  const position = type === inlineType ? (JSON.parse(input ?? "null") as InlineCall)?.code?.type : undefined;
  return typeof position === "string" ? position : type;
}

/** The names under which the pending effects of an instance are listed, in order. Only effects with the same stored name share one. */
export function listedNamesOf(effects: readonly Effect[]): readonly string[] {
  const labels = effects.map(labelOf);
  return effects.map(({ name }, index) => {
    const label = labels[index] ?? name;
    return label === name || labels.indexOf(label) === labels.lastIndexOf(label) ? label : `${label}@${name}`;
  });
}

/** Finds the oldest effect by its stored name, or by a name under which it was listed. */
export function findEffectByName<Found extends Effect>(effects: readonly Found[], name: string): Found | undefined {
  return (
    effects.find((each) => each.name === name || `${labelOf(each)}@${each.name}` === name) ??
    effects[listedNamesOf(effects).indexOf(name)]
  );
}

/** Identifies inline code in an effect's input by its position, because its source text depends on the build tool. */
export function withoutInlineSource(type: string | undefined, input: unknown): unknown {
  return type === inlineType ? { ...(input as object), code: (input as InlineCall)?.code?.type } : input;
}

/** Adds `display` and `stateFields` to the history of an XState machine. `stored` has labels by effect name. */
export function withChartNames(
  history: InstanceHistory,
  transitions: object,
  stored: ReadonlyMap<string, string>,
): InstanceHistory {
  if (!adapterTransitions.every((name) => Object.hasOwn(transitions, name))) return history;
  const types = history.entries.flatMap(({ work }) =>
    work.flatMap(({ kind, name, target }) => (kind === "effect" && target !== null ? [[name, target] as const] : [])),
  );
  const labels = new Map([...types, ...stored]);
  const rename = (item: HistoryWork): HistoryWork => {
    const label = item.kind === "effect" ? labels.get(item.name) : undefined;
    return label === undefined ? item : { ...item, name: label, target: item.target && label };
  };
  const withDisplay = <Step extends HistoryEntry | HistoryCrash>(step: Step): Step => {
    const { transition, input, source } = step;
    const event: unknown = (transition === "send" || transition === "delayed") && Reflect.get(Object(input), "type");
    const display = {
      transition: typeof event === "string" ? event : transition,
      source: source && (labels.get(source) ?? source),
      work: "work" in step ? step.work.map(rename) : [],
    };
    return { ...step, display };
  };
  return {
    ...history,
    stateFields,
    entries: history.entries.map(withDisplay),
    crashes: history.crashes?.map(withDisplay),
  };
}
