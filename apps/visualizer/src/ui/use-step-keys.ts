import { useLayoutEffect } from "preact/hooks";
import { commandOf, isHandledByTarget } from "./keys.ts";

/** What the keys do on a page that is a sequence of steps. */
export type StepKeys = Readonly<Record<"step" | "back" | "toStart" | "toEnd" | "help", () => void>>;

/** Binds the keys that the course and all lessons share. They take precedence over those of the code page. */
export function useStepKeys(actions: StepKeys): void {
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const command = commandOf(event);
      const action = Object.entries(actions).find(([name]) => name === command)?.[1];
      if (action === undefined || isHandledByTarget(event.target, event.key)) return;
      event.preventDefault();
      action();
    };
    document.addEventListener("keydown", onKeyDown, { capture: true });
    return () => document.removeEventListener("keydown", onKeyDown, { capture: true });
  });
}
