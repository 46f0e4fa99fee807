import type { Command } from "@quorate/simulator/stage";
import type { Controller } from "../controller.ts";
import { isHeartbeat } from "../roles.ts";
import type { Step } from "./script.ts";

/** The virtual time between two drawings. It is fixed, so that a step ends in the same state at any frame rate. */
const sliceMs = 0.5;
/** The virtual time per iteration while only heartbeats are in flight. */
const idleSliceMs = 5;
/** The timeout of a lesson step, in virtual time. */
const stepMsMax = 60_000;

/**
 * Applies the commands of a step and runs the cluster until the step is done. `draw` gets the virtual time, and is
 * awaited while messages other than heartbeats are in flight. Rejects if the cluster does not reach the expected state.
 */
export async function playStep(controller: Controller, step: Step, draw: (ms: number) => Promise<void>): Promise<void> {
  const { playback } = controller;
  if (playback === undefined) throw new Error("the cluster has not started");
  const execute = async (command: Command): Promise<void> => {
    if (!(await controller.execute(command))) throw new Error(controller.message.value);
  };
  for (const { commands, delivers, isDone } of step.setup === undefined ? [step] : [step.setup, step]) {
    for (const command of commands) await execute(command);
    const startMs = playback.view.nowMs;
    for (let clockMs = startMs; !isDone(playback.view);) {
      if (clockMs > startMs + stepMsMax) throw new Error(`the step "${step.action}" did not finish`);
      const isIdle = playback.view.frames.every(isHeartbeat);
      if (!isIdle) await draw(clockMs);
      const held = playback.view.frames.find((frame) => !frame.isArriving && delivers?.(frame) === true);
      if (held !== undefined) {
        await execute({ kind: "deliver", frame: held.id });
        continue;
      }
      clockMs += isIdle ? idleSliceMs : sliceMs;
      await playback.advance({ kind: "time", ms: clockMs - playback.view.nowMs });
    }
  }
  controller.refreshDisplay();
}
