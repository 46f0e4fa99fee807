import type { StageView } from "@quorate/simulator/stage";
import { expect } from "vitest";
import { Controller } from "../controller.ts";
import { playStep } from "./play.ts";
import type { Script } from "./script.ts";

/** Plays a lesson to its end. Returns the initial view, and the view after each step. */
export async function playScript(
  { options, steps }: Script,
  controller: Controller = new Controller(),
): Promise<readonly StageView[]> {
  await controller.startRun(options);
  const views = [controller.view.value ?? expect.unreachable()];
  for (const step of steps) {
    await playStep(controller, step, () => Promise.resolve());
    views.push(controller.view.value ?? expect.unreachable());
  }
  return views;
}
