import { type NodeId, OperationError } from "@quorate/replica";
import { messageOf } from "@quorate/primitives";
import { type ActorOptions, reconfigure } from "../cluster.ts";
import type { SimNode } from "../world/node.ts";

/** A requested membership change and its state. */
export interface ChangeView {
  readonly id: number;
  readonly node: string;
  readonly target: readonly string[];
  readonly state: "waiting" | "done" | "failed";
  /** The error message if the change failed, otherwise empty. */
  readonly detail: string;
}

/** Requests and tracks the membership changes of an interactive simulation. */
export class MembershipChanges {
  readonly #options: ActorOptions;
  readonly #changes: ChangeView[] = [];

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  get changes(): readonly ChangeView[] {
    return [...this.#changes];
  }

  /** Requests a change without waiting for it. New nodes are started and retired ones reformatted first. */
  requestChange(by: SimNode, target: readonly string[], replace: readonly string[]): void {
    const id = this.#changes.length + 1;
    this.#changes.push({ id, node: by.name, target, state: "waiting", detail: "" });
    this.#options.trace.note("ask-change", by.name, target.length, () => `to ${target.join(", ")}`);
    this.#runChange(by, target, replace).then(
      () => this.#recordOutcome(id, "done", ""),
      (error: unknown) =>
        this.#recordOutcome(id, "failed", error instanceof OperationError ? error.message : String(error)),
    );
  }

  /** Asks a node to abort the change in progress. */
  abort(by: SimNode): void {
    const { cluster, trace } = this.#options;
    trace.note("ask-abort", by.name, 0, () => "");
    const traceFailure = (error: unknown) => trace.note("abort-failed", by.name, 0, () => messageOf(error));
    cluster.call(by, (replica) => replica.abort(Number.POSITIVE_INFINITY)).catch(traceFailure);
  }

  async #runChange(by: SimNode, target: readonly string[], replace: readonly string[]): Promise<void> {
    const { cluster, time, watch } = this.#options;
    const known = new Set(cluster.nodes.map(({ name }) => name as string));
    for (const name of target) if (!known.has(name)) cluster.add();
    const nodes = target.map((name) => cluster.node(name));
    for (const node of nodes) {
      if (node.replica?.status().stage.kind === "retired") await cluster.call(node, (replica) => replica.reformat());
    }
    // A node that is still opening its store would miss the first request.
    const isOpening = ({ owner, replica }: SimNode) => owner.alive && !owner.paused && replica === undefined;
    while (nodes.some(isOpening)) await time.sleep(1);
    const change = { target: nodes.map((node) => node.target), replace: replace as readonly NodeId[] };
    watch.reconfigured((await reconfigure(cluster, by, change)).configuration);
  }

  #recordOutcome(id: number, state: "done" | "failed", detail: string): void {
    const change = this.#changes[id - 1] as ChangeView;
    this.#changes[id - 1] = { ...change, state, detail };
    this.#options.trace.note("change-ended", change.node, id, () => (state === "done" ? state : detail));
  }
}
