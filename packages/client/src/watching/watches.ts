import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { type KeyEvent, type StateEvent, toKeyEvent, toStateEvent } from "./events.ts";
import type { Source } from "./source.ts";
import { Watcher, type Watching, createFailedWatch } from "./watcher.ts";
import {
  type WatchOptions,
  type Watchable,
  type WatchedKeys,
  type WatchedMachines,
  parseWatchTarget,
} from "./target.ts";

/**
 * The signatures of `client.watch`. It watches a key, a key prefix, or state machine instances, which are typed if the
 * machine's definition is passed.
 */
export interface Watch {
  (what: string | WatchedKeys, options?: CallOptions): Watching<KeyEvent>;
  <Machine extends AnyMachine>(what: Machine, options?: WatchOptions): Watching<StateEvent<StateOf<Machine>>>;
  (what: string, options: WatchOptions & { readonly id: string }): Watching<StateEvent<Json>>;
  (what: WatchedMachines, options?: CallOptions): Watching<StateEvent<Json>>;
}

/**
 * Creates `client.watch`. A watch starts immediately. Errors, including invalid arguments, are thrown by its first
 * `next()`.
 */
export function createWatch(runner: Runner, source: Source): Watch {
  const watch = (what: Watchable, options: WatchOptions = {}): Watching<KeyEvent | StateEvent<Json>> => {
    try {
      const target = parseWatchTarget(what, options);
      const { timeoutMs, signal } = runner.resolveOptions("watch", options);
      const onEnd = runner.addCloseListener("watch", (error) => watcher.end(error));
      const eventOf = "machine" in target ? toStateEvent : toKeyEvent;
      const watcher = new Watcher<KeyEvent | StateEvent<Json>>(source, {
        target,
        timeoutMs,
        signal,
        platform: runner.platform,
        eventOf,
        onEnd,
      });
      return watcher;
    } catch (error) {
      return createFailedWatch(error);
    }
  };
  return watch as Watch;
}
