import { formatExit, formatLastLogLines, type NodeProcess } from "@quorate/harness";

/** Detects nodes that exit unexpectedly. */
export interface ExitMonitor {
  /** Rejects with the last log lines of a node that exits unexpectedly; never resolves. */
  readonly unexpectedExit: Promise<never>;
  add(node: NodeProcess): void;
  /** Allows this node to exit. */
  allowExit(name: string): void;
  /** Allows every node to exit. */
  end(): void;
}

export function createExitMonitor(): ExitMonitor {
  const released = new Set<string>();
  let ended = false;
  const { promise: unexpectedExit, reject } = Promise.withResolvers<never>();
  unexpectedExit.catch(() => undefined);
  const watchForExit = async (node: NodeProcess): Promise<void> => {
    const exit = await node.exited;
    if (ended || released.has(node.name)) return;
    reject(new Error(`${node.name} exited unexpectedly (${formatExit(exit)})${formatLastLogLines(node.logs())}`));
  };
  return {
    unexpectedExit,
    add: (node) => void watchForExit(node),
    allowExit: (name) => void released.add(name),
    end() {
      ended = true;
    },
  };
}
