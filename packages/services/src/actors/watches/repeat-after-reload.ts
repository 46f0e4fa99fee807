import type { WatchEvent } from "@quorate/replica";
import type { EventSource } from "../../store/watch/watch.ts";
import { finalResultOf } from "../transitions/final-result.ts";
import type { MachineCode } from "../transitions/machine-code.ts";
import { parseMachineVersion } from "../transitions/tag.ts";

type Events = readonly WatchEvent[] | undefined;

/**
 * Repeats the latest state in the watch of one instance after each reload whose code migrates it. A migration changes
 * what a read returns without a write, so a wait would otherwise miss it.
 */
export function repeatAfterReload(watch: EventSource, code: MachineCode, machine: string): EventSource {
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
