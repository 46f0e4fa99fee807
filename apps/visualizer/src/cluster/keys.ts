import type { KeyPress } from "../ui/keys.ts";
import type { PageState } from "./state.ts";

/** Every shortcut of the cluster page, for both the key handler and the help dialog. */
export const clusterKeys = [
  { command: "run", keys: [" "], label: "Space", description: "Run or pause" },
  { command: "step", keys: ["ArrowRight", "."], label: "→ or .", description: "Step" },
  { command: "back", keys: ["ArrowLeft", ","], label: "← or ,", description: "Step back" },
  { command: "arrival", keys: ["n"], label: "N", description: "Run until the next frame arrives" },
  { command: "quiet", keys: ["q"], label: "Q", description: "Run until no operation is pending" },
  { command: "toStart", keys: ["Home"], label: "Home", description: "Go to the start of the run" },
  { command: "toEnd", keys: ["End"], label: "End", description: "Go to the end of the run" },
  { command: "hold", keys: ["h"], label: "H", description: "Hold or release frames" },
  { command: "nextFrame", keys: ["j"], label: "J", description: "Select the next frame" },
  { command: "previousFrame", keys: ["k"], label: "K", description: "Select the previous frame" },
  { command: "deliver", keys: ["d"], label: "D", description: "Deliver the selected frame" },
  { command: "lose", keys: ["l"], label: "L", description: "Drop the selected frame" },
  { command: "duplicate", keys: ["u"], label: "U", description: "Duplicate the selected frame" },
  {
    command: "node",
    keys: ["1", "2", "3", "4", "5", "6", "7", "8", "9"],
    label: "1 to 9",
    description: "Select a node",
  },
  { command: "kill", keys: ["x"], label: "X", description: "Kill or start the selected node" },
  { command: "pauseNode", keys: ["p"], label: "P", description: "Pause or resume the selected node" },
  { command: "wall", keys: ["w"], label: "W", description: "Draw a partition" },
  { command: "help", keys: ["?"], label: "?", description: "Show this help" },
] as const;

/** A keyboard command of the cluster page. */
export type ClusterKey = (typeof clusterKeys)[number]["command"];

/** The command bound to a key; undefined for unbound keys and browser shortcuts. */
export function clusterKeyOf(press: Omit<KeyPress, "shiftKey">): ClusterKey | undefined {
  if (press.ctrlKey || press.metaKey || press.altKey) return undefined;
  const key = press.key.length === 1 ? press.key.toLowerCase() : press.key;
  return clusterKeys.find(({ keys }) => keys.some((each) => each === key))?.command;
}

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
