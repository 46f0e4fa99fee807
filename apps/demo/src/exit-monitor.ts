import { formatExit, formatLastLogLines, type NodeProcess } from "@quorate/harness";

/** Detects nodes that exit unexpectedly. */
export type ExitMonitor = ReturnType<typeof createExitMonitor>;

export function createExitMonitor() {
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
    /** Rejects with the last log lines of a node that exits unexpectedly; never resolves. */
    unexpectedExit,
    add: (node: NodeProcess) => void watchForExit(node),
    /** Allows this node to exit. */
    allowExit: (name: string) => void released.add(name),
    /** Allows every node to exit. */
    end() {
      ended = true;
    },
  };
}
