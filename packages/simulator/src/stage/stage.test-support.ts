import type { Command, Run, StageOptions } from "./command.ts";
import { Playback } from "./playback.ts";
import type { FrameView, StageView } from "./view.ts";

/** Returns the options for a three-node run, with the given overrides. */
function optionsWith(overrides: Partial<StageOptions> = {}): StageOptions {
  return { seed: 5, nodes: 3, birth: "form", mode: "flow", ...overrides };
}

/** Opens a new run without commands. */
export function openPlayback(overrides: Partial<StageOptions> = {}): Promise<Playback> {
  return Playback.open({ options: optionsWith(overrides), commands: [] });
}

/** Applies a command, which must be valid, and advances until the cluster is idle. */
export async function applyAndWaitForIdle(playback: Playback, command: Command): Promise<void> {
  await applyCommand(playback, command);
  await playback.advance({ kind: "quiet" });
}

/** Applies a command, and throws if it is rejected. */
export async function applyCommand(playback: Playback, command: Command): Promise<void> {
  const rejection = await playback.do(command);
  if (rejection !== undefined) throw new Error(`${command.kind} was refused: ${rejection}`);
}

/** Returns the command for a put through a node. */
export function put(node: string, key: string, value: string): Command {
  return { kind: "operate", node, operation: "put", key, value };
}

/** Returns the command for a get, increment or delete through a node. */
export function operationCommand(node: string, operation: "get" | "increment" | "delete", key: string): Command {
  return { kind: "operate", node, operation, key, value: "" };
}

/**
 * Repeatedly delivers the oldest frame that `isWanted` selects, or runs the next event if there is none, until all
 * operations and membership changes have ended. Throws after `stepsMax` iterations.
 */
export async function deliverAll(
  playback: Playback,
  isWanted: (frame: FrameView) => boolean = () => true,
  stepsMax: number = 2000,
): Promise<void> {
  for (let left = stepsMax; left > 0; left--) {
    if (hasNothingPending(playback.view)) return;
    const frame = playback.view.frames.find((each) => !each.isArriving && isWanted(each));
    if (frame === undefined) await playback.advance({ kind: "event" });
    else await applyCommand(playback, { kind: "deliver", frame: frame.id });
    await playback.advance({ kind: "consequences" });
  }
  throw new Error(`nothing ended: ${JSON.stringify(playback.view.operations)}`);
}

function hasNothingPending({ operations, changes }: StageView): boolean {
  return [...operations, ...changes].every(({ state }) => state !== "waiting");
}

/** Returns the value that a node stores for a key, or undefined if it stores none. */
export function storedValue(view: StageView, name: string, key: string): string | undefined {
  const node = view.nodes.find((each) => each.name === name);
  return node?.registers.find((register) => register.key === key)?.value;
}

/** Returns a copy of a run after a JSON round trip, as when it is shared in a URL. */
export function jsonRoundTrip(run: Run): Run {
  return JSON.parse(JSON.stringify(run)) as Run;
}
