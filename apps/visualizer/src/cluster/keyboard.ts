import { clusterKeyOf } from "./keys.ts";
import type { PageState } from "./state.ts";

/** Whether the focused element (a field, button or navigable list) handles the key itself. */
function isHandledByTarget(target: EventTarget | null, key: string): boolean {
  if (!(target instanceof Element)) return false;
  if (target.closest("input:not([type=range]):not([type=checkbox]), textarea, select, dialog") !== null) return true;
  if (key === " " || key === "Enter") return target.closest("button, a, summary, input, [role=button]") !== null;
  const isMove = key.startsWith("Arrow") || key === "Home" || key === "End";
  return isMove && target.closest("[role=slider], input, [role=tablist]") !== null;
}

/** Handles a keyboard shortcut on this page. `onHelp` opens the help dialog. */
export function onPageKey(event: KeyboardEvent, state: PageState, onHelp: () => void): void {
  const { controller, viewState } = state;
  const view = controller.view.value;
  if (event.key === "Escape") viewState.isDrawing.value = false;
  const command = clusterKeyOf(event);
  if (command === undefined || view === undefined || isHandledByTarget(event.target, event.key)) return;
  event.preventDefault();
  const { frames, nodes, step, mode } = view;
  const selected = nodes.find(({ name }) => name === viewState.node.value);
  switch (command) {
    case "run":
      return controller.togglePlayback();
    case "step":
      return void controller.advance({ kind: "event" });
    case "back":
      return void controller.goTo(step - 1);
    case "arrival":
      return void controller.advance({ kind: "arrival" });
    case "quiet":
      return void controller.advance({ kind: "quiet" });
    case "toStart":
      return void controller.goTo(0);
    case "toEnd":
      return void controller.goTo(Number.MAX_SAFE_INTEGER);
    case "hold":
      return void controller.execute({ kind: "network", mode: mode === "held" ? "flow" : "held" });
    case "nextFrame":
    case "previousFrame": {
      const index = frames.findIndex(({ id }) => id === viewState.frame.value);
      const next = command === "nextFrame" ? index + 1 : (index < 0 ? frames.length : index) - 1;
      viewState.frame.value = frames[(next + frames.length) % Math.max(1, frames.length)]?.id ?? 0;
      return;
    }
    case "deliver":
    case "lose":
    case "duplicate":
      if (frames.some(({ id }) => id === viewState.frame.value))
        void controller.execute({ kind: command, frame: viewState.frame.value });
      return;
    case "node":
      if (nodes.some(({ name }) => name === `n${event.key}`)) viewState.node.value = `n${event.key}`;
      return;
    case "kill":
      if (selected === undefined) return;
      return void controller.execute(
        selected.stage === "down"
          ? { kind: "start", node: selected.name, disk: "kept" }
          : { kind: "kill", node: selected.name },
      );
    case "pauseNode":
      if (selected === undefined) return;
      return void controller.execute({ kind: selected.isPaused ? "resume" : "pause", node: selected.name });
    case "wall":
      viewState.isDrawing.value = !viewState.isDrawing.value;
      return;
    case "help":
      return onHelp();
  }
}
