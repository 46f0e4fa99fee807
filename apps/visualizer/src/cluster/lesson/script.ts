import type {
  Command,
  FrameView,
  RegisterView,
  StageOperation,
  StageOptions,
  StageView,
} from "@quorate/simulator/stage";

/** Commands for the simulated cluster, and the state at which the cluster is stopped again. */
export interface Phase {
  readonly commands: readonly Command[];
  /** Selects the frames to deliver while the network holds them. */
  readonly delivers?: (frame: FrameView) => boolean;
  readonly isDone: (view: StageView) => boolean;
}

/** One step of a lesson. */
export interface Step extends Phase {
  /** Describes the state before the step. */
  readonly text: string;
  /** The label of the button that runs the step. */
  readonly action: string;
  /** Runs first, if the step's commands must wait for something, such as a restart. */
  readonly setup?: Phase;
}

/** A lesson that runs on a simulated cluster of three nodes. */
export interface Script {
  readonly options: StageOptions;
  readonly steps: readonly Step[];
  /** The text that follows the last step. */
  readonly summary: string;
}

/** The command for a client operation through a node. */
export function operate(node: string, operation: StageOperation, key: string, value: string = ""): Command {
  return { kind: "operate", node, operation, key, value };
}

/** The command that cuts a node off from the other two. */
export function isolate(node: string): Command {
  return { kind: "wall", from: [node], to: ["n1", "n2", "n3"].filter((name) => name !== node), isOneWay: false };
}

/** Whether every client has its response. */
export function allOperationsFinished({ operations }: StageView): boolean {
  return operations.every(({ state }) => state !== "waiting");
}

/** A key's register on a node's disk; undefined if it has none. */
export function registerOn({ nodes }: StageView, name: string, key: string): RegisterView | undefined {
  return nodes.find((node) => node.name === name)?.registers.find((register) => register.key === key);
}
