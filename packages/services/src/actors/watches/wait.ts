import { cutText } from "@quorate/protos/codecs";
import type { InstanceName } from "../../store/base/instance-register.ts";
import { parseJson } from "../../store/base/parse-json.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { matchesJson } from "../../store/base/json-match.ts";
import { formatDurationMs } from "../../store/base/units.ts";
import type { WatchNotification } from "../../store/watch/watch.ts";
import { type RoutedWatchContext, routeWatch } from "../../cluster/standby/route-watch.ts";
import type { MachineContext } from "../transitions/context.ts";
import { watchInstances } from "./watch-instances.ts";

/** The longest that one request waits. */
export const waitMsMax = 60_000;

export interface WaitRequest extends InstanceName {
  /** JSON patterns, one of which the state must match. Without any, the wait is for the final result. */
  readonly match: readonly string[];
  readonly timeoutMs: number;
}

/** The state that ended a wait. A final state has an output, and neither a revision nor a version. */
export interface MatchedState {
  readonly stateJson: string;
  readonly outputJson: string;
  readonly revision: string;
  readonly version: number;
}

/** Waits until the state of an instance matches, for callers that cannot use a watch stream. Throws a ServiceError. */
export async function waitForState(
  node: MachineContext & RoutedWatchContext,
  { machine, id, match, timeoutMs }: WaitRequest,
  signal: AbortSignal | undefined,
): Promise<MatchedState> {
  if (timeoutMs > waitMsMax) {
    throw invalidArgument(
      "timeout",
      `timeout must be at most ${formatDurationMs(waitMsMax)}, got ${formatDurationMs(timeoutMs)}`,
    );
  }
  const patterns = match.map((text) => parseJson("match", text));
  const endMs = node.clock.now() + timeoutMs;
  const request = { machine, name: id, prefix: "", keysOnly: false, results: true, after: "" };
  const watch = routeWatch(node, request, watchInstances);
  const close = (): void => watch.close();
  let [isSynced, isLate] = [false, false];
  const expire = (): void => {
    isLate = true;
    close();
  };
  // However short the timeout is, the current state is checked.
  let cancelTimer = node.clock.after(node.requestTimeoutMs, expire);
  // In the loop, its variables would keep the last state for as long as the call waits.
  const checkBatch = async (): Promise<MatchedState | "closed" | undefined> => {
    const events = await watch.next();
    for (const event of events ?? []) {
      const matched = matchEvent(event, patterns);
      if (matched !== undefined) return matched;
      if (event.kind !== "synced") continue;
      isSynced = true;
      cancelTimer();
      cancelTimer = node.clock.after(Math.max(0, endMs - node.clock.now()), expire);
    }
    return events === undefined ? "closed" : undefined;
  };
  let leave: (() => void) | undefined;
  try {
    leave = node.watchers.addStream(close);
    signal?.addEventListener("abort", close);
    if (signal?.aborted === true) close();
    for (let found = await checkBatch(); found !== "closed"; found = await checkBatch())
      if (found !== undefined) return found;
  } finally {
    signal?.removeEventListener("abort", close);
    leave?.();
    cancelTimer();
    close();
  }
  if (!isLate)
    throw new ServiceError("NOT_READY", `${node.name} can no longer serve the wait; repeat it on another node`);
  if (!isSynced) throw new ServiceError("NO_QUORUM", `${node.name} could not read the instance from a quorum`);
  const problem = patterns.length === 0 ? "the instance left no final result" : "the state did not match";
  throw new ServiceError(
    "WAIT_TIMEOUT",
    `${problem} within ${formatDurationMs(timeoutMs)}; repeat the request to keep waiting`,
  );
}

/** Returns the state of an event if it matches. Throws INSTANCE_DELETED if no later state can. */
function matchEvent(event: WatchNotification, patterns: readonly unknown[]): MatchedState | undefined {
  if (event.kind === "delete")
    throw new ServiceError("INSTANCE_DELETED", "the instance was deleted without a final result");
  if (event.kind !== "put") return undefined;
  const { outputJson, revision, version } = event;
  const stateJson = new TextDecoder().decode(event.value);
  const state: unknown = JSON.parse(stateJson);
  const isMatch = patterns.some((pattern) => matchesJson(state, pattern));
  if (outputJson === undefined) return isMatch ? { stateJson, outputJson: "", revision, version } : undefined;
  if (isMatch || patterns.length === 0) return { stateJson, outputJson, revision: "", version: 0 };
  throw new ServiceError(
    "INSTANCE_DELETED",
    `the instance finished in a state that does not match: ${cutText(stateJson, 200)}`,
  );
}
