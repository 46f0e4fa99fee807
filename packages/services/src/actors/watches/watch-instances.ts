import { decodeState } from "@quorate/machine";
import type { WatchEvent, WatchFilter } from "@quorate/replica";
import { instancePrefix } from "../../store/base/instance-register.ts";
import {
  type DecodedEvent,
  type EventSource,
  type Subscription,
  type WatchContext,
  type WatchRequest,
  watchRegisters,
} from "../../store/watch/watch.ts";
import { migratedPayload, requireMachine } from "../instances/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import { finalResultOf } from "../transitions/final-result.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import type { MachineCode } from "../transitions/machine-code.ts";
import { encodeTag, isStateless, parseMachineVersion, parseTag, withoutDiagnostics } from "../transitions/tag.ts";
import { hasMessagesOrEffects } from "../transitions/work-limits.ts";

/** Starts a watch of the states of a machine's instances, without permission checks. Throws a ServiceError. */
export function watchInstances(node: MachineContext & WatchContext, request: WatchRequest): Subscription {
  const machine = requireMachine(node, request.machine ?? "");
  const namespace = instancePrefix(machine.name);
  const isWait = request.results === true && request.name !== undefined;
  return watchRegisters(node, request, {
    namespace,
    field: "id",
    filter: request.results === true ? resultFilter : instanceFilter,
    wrap: isWait ? (source) => repeatAfterReload(source, node.code, machine.name) : undefined,
    decode: (event) => withMigratedState(node, machine, namespace, event),
  });
}

/** Replaces the payload with the state as a read would return it, including migration. */
async function withMigratedState(
  node: MachineContext,
  machine: HostedMachine,
  namespace: string,
  event: WatchEvent,
): Promise<DecodedEvent> {
  if (event.kind !== "put") return event;
  const result = finalResultOf(event.current);
  const stored = result
    ? { payload: Buffer.from(result.state), tag: encodeTag({ version: result.version }) }
    : event.current;
  const payload = await migratedPayload(node, machine, event.key.slice(namespace.length), stored);
  const state = Buffer.from(JSON.stringify(decodeState(machine, payload)));
  return { ...event, current: { ...event.current, payload: state }, ...(result && { outputJson: result.output }) };
}

/** Hides writes that only update pending messages and effects from the watchers of state machine instances. */
export const instanceFilter: WatchFilter = {
  name: "instances",
  isAbsent: isStateless,
  isRepeat(before, after) {
    if (before.tag === after.tag || Buffer.compare(before.payload, after.payload) !== 0) return false;
    const [earlier, later] = [parseTag(before.tag), parseTag(after.tag)];
    if (earlier.version === later.version && earlier.pausedAt !== later.pausedAt) return true;
    if (withoutDiagnostics(before.tag) === withoutDiagnostics(after.tag)) return true;
    // Under a different machine version, equal bytes are a different state. If the instance has no pending work, every
    // write is reported.
    return earlier.version === later.version && (hasMessagesOrEffects(earlier) || hasMessagesOrEffects(later));
  },
};

/** Like {@link instanceFilter}, but a deleted instance is present for as long as it has a final result. */
const resultFilter: WatchFilter = {
  name: "results",
  isAbsent: (content) => isStateless(content) && finalResultOf(content) === undefined,
  isRepeat: (before, after) =>
    instanceFilter.isRepeat(before, after) &&
    JSON.stringify(finalResultOf(before)) === JSON.stringify(finalResultOf(after)),
};

type Events = readonly WatchEvent[] | undefined;

/**
 * Repeats the latest state in the watch of one instance after each reload whose code migrates it. A migration changes
 * what a read returns without a write, so a wait would otherwise miss it.
 */
function repeatAfterReload(watch: EventSource, code: MachineCode, machine: string): EventSource {
  let latest: Extract<WatchEvent, { kind: "put" }> | undefined;
  let position = "";
  let { generation } = code;
  /** A read of `watch` outlasts the call of `next` that a reload ends. */
  let reading: Promise<Events> | undefined;
  let wake: ((result: "reloaded") => void) | undefined;
  const unsubscribe = code.subscribe(() => wake?.("reloaded"));

  const takeRepetition = (): Events => {
    if (generation === code.generation || latest === undefined) return undefined;
    generation = code.generation;
    const { more: _, ...put } = latest;
    const version = finalResultOf(put.current)?.version ?? parseMachineVersion(put.current.tag);
    return version < (code.machines.get(machine)?.version ?? 0) ? [{ ...put, position }] : undefined;
  };
  const record = (event: WatchEvent): void => {
    position = event.position;
    if (event.kind === "put") [latest, generation] = [event, code.generation];
    else if (event.kind === "delete" || event.kind === "reset") latest = undefined;
  };
  return {
    async next() {
      for (;;) {
        const repetition = takeRepetition();
        if (repetition !== undefined) return repetition;
        const events = await new Promise<Events | "reloaded">((resolve, reject) => {
          wake = resolve;
          (reading ??= watch.next()).then(resolve, reject);
        });
        if (events === "reloaded") continue;
        reading = undefined;
        for (const event of events ?? []) record(event);
        return events;
      }
    },
    close() {
      latest = undefined;
      unsubscribe();
      watch.close();
    },
  };
}
