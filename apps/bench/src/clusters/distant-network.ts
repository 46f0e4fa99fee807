import { Network } from "@quorate/harness/network";

/** Delays a node's links from its start. It would otherwise remember a local network during the first cell. */
export class DistantNetwork extends Network {
  readonly #roundTripMs: (one: number, other: number) => number;
  readonly #nodes: string[] = [];

  /** `roundTripMs` receives the indexes of two nodes, in the order of their first start. */
  constructor(roundTripMs: (one: number, other: number) => number) {
    super();
    this.#roundTripMs = roundTripMs;
  }

  override registerProcess(node: string, pid: number): void {
    if (!this.#nodes.includes(node)) {
      for (const [index, other] of this.#nodes.entries())
        this.delay(node, other, this.#roundTripMs(index, this.#nodes.length) / 2);
      this.#nodes.push(node);
    }
    super.registerProcess(node, pid);
  }
}
