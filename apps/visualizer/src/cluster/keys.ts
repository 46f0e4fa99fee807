import type { KeyPress } from "../ui/keys.ts";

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
