import { type Value, cloneThread, copyValue, globalOf, start, step } from "../language/index.ts";
import { tryCopyData } from "./data.ts";
import { type Draft, failProgram, commitDraft, impossibleResult } from "./draft.ts";
import { createOperationRecorder } from "./operations.ts";
import { broadcastRequest } from "./requests.ts";
import { newGeneral } from "./stage.ts";
import type { ActionResult } from "./types.ts";

/** Starts the program of a client process (general) that is not already running it. */
export function startGeneral(draft: Draft): ActionResult {
  const { compiled, general, index } = draft;
  const { name, phase, memory } = general;
  if (phase === "crashed") return impossibleResult(`${name} has crashed and must be restarted first`);
  if (phase === "ready" || phase === "waiting") return impossibleResult(`${name} is already running`);
  const globals = { self: copyValue(memory), acceptors: compiled.acceptors };
  const thread = start(compiled.program, "general", [name], globals);
  draft.general = { ...general, phase: "ready", thread, result: undefined, failure: undefined, open: undefined };
  draft.events.push({ kind: "started", general: index });
  return commitDraft(draft);
}

/** Executes one statement of a client's program. */
export function stepGeneral(draft: Draft): ActionResult {
  const { name, phase, thread: before } = draft.general;
  if (phase === "waiting") return impossibleResult(`${name} is waiting for messages`);
  if (phase !== "ready" || before === undefined) return impossibleResult(`${name} is not running; press Start`);
  const thread = cloneThread(before);
  draft.general = { ...draft.general, thread, memory: globalOf(draft.compiled.program, thread, "self") };
  const result = step(draft.compiled.program, thread, createOperationRecorder(draft));
  switch (result.kind) {
    case "paused":
      break;
    case "waiting":
      broadcastRequest(draft, thread, result.args);
      break;
    case "returned":
      finishProgram(draft, result.value);
      break;
    case "failed":
      failProgram(draft, result);
      break;
  }
  return commitDraft(draft);
}

/** Ends a program that returned. The state that it leaves for the next run must be plain data. */
function finishProgram(draft: Draft, result: Value): void {
  const { general, index } = draft;
  const memory = tryCopyData(general.memory);
  if (memory.kind === "problem")
    return failProgram(draft, { message: `\`self\`: ${memory.message}`, position: undefined });
  draft.general = { ...general, phase: "ended", memory: memory.value, thread: undefined, result };
  draft.events.push({ kind: "ended", general: index });
}

/** Crashes a client process, discarding its program, memory and pending request. */
export function crashGeneral(draft: Draft): ActionResult {
  const { general } = draft;
  if (general.phase === "crashed") return impossibleResult(`${general.name} has already crashed`);
  draft.general = {
    ...general,
    phase: "crashed",
    thread: undefined,
    pendingRequest: undefined,
    memory: {},
    open: undefined,
  };
  draft.events.push({ kind: "crashed", process: general.name });
  return commitDraft(draft);
}

/** Restarts a crashed client as a new process with a new proposer id (R1). */
export function restartGeneral(draft: Draft): ActionResult {
  const { compiled, world } = draft;
  const { name, phase, attempts } = draft.general;
  if (phase !== "crashed") return impossibleResult(`${name} has not crashed`);
  // The attempt counter continues, so that a response to the old process is never mistaken for one to the new process.
  draft.general = { ...newGeneral(compiled.program, name, world.nextProposer), attempts };
  draft.world = { ...world, nextProposer: world.nextProposer + 1 };
  draft.events.push({ kind: "restarted", process: name });
  return commitDraft(draft);
}
