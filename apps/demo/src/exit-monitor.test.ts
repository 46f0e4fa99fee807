import type { Exit, NodeProcess } from "@quorate/harness";
import { describe, expect, it } from "vitest";
import { createExitMonitor } from "./exit-monitor.ts";

function fakeNode(name: string): { readonly node: NodeProcess; readonly end: (exit: Exit) => void } {
  const { promise, resolve } = Promise.withResolvers<Exit>();
  const node = { name, exited: promise, logs: () => ["its last words"] } as unknown as NodeProcess;
  return { node, end: resolve };
}

describe("ExitMonitor", () => {
  it("rejects with the node's last log lines if a node exits unexpectedly", async () => {
    const monitor = createExitMonitor();
    const { node, end } = fakeNode("n1");
    monitor.add(node);
    end({ code: 1, signal: null });
    await expect(monitor.unexpectedExit).rejects.toThrow(/n1 exited unexpectedly \(exit code 1\)[^]*its last words/);
  });

  it("ignores a node that is allowed to exit, and every exit after the monitor has ended", async () => {
    const monitor = createExitMonitor();
    const [first, second, third] = [fakeNode("n1"), fakeNode("n2"), fakeNode("n3")];
    for (const { node } of [first, second, third]) monitor.add(node);
    monitor.allowExit("n1");
    first.end({ code: 0, signal: null });
    await first.node.exited;
    second.end({ code: null, signal: "SIGKILL" });
    await expect(monitor.unexpectedExit).rejects.toThrow("n2 exited");

    const ended = createExitMonitor();
    ended.add(third.node);
    ended.end();
    third.end({ code: 0, signal: null });
    await third.node.exited;
    expect(await Promise.race([ended.unexpectedExit, Promise.resolve("silent")])).toBe("silent");
  });
});
