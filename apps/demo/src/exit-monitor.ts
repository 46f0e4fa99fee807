import { exitInWords, lastLines, type NodeProcess } from "./node-process.ts";

/** Detects nodes that exit unexpectedly. */
export interface ExitMonitor {
  /** Rejects with the last log lines of a node that exits unexpectedly; never resolves. */
  readonly lost: Promise<never>;
  add(node: NodeProcess): void;
  /** Allows this node to exit. */
  release(name: string): void;
  /** Allows every node to exit. */
  end(): void;
}

export function createExitMonitor(): ExitMonitor {
  const released = new Set<string>();
  let ended = false;
  const { promise: lost, reject } = Promise.withResolvers<never>();
  lost.catch(() => undefined);
  const follow = async (node: NodeProcess): Promise<void> => {
    const exit = await node.exited;
    if (ended || released.has(node.name)) return;
    reject(new Error(`${node.name} exited unexpectedly (${exitInWords(exit)})${lastLines(node.logs())}`));
  };
  return {
    lost,
    add: (node) => void follow(node),
    release: (name) => void released.add(name),
    end() {
      ended = true;
    },
  };
}
