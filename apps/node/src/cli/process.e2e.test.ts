import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { resolveCliScript, runCommand, spawnProcess } from "@quorate/harness";
import { describe, expect, it } from "vitest";

const spawnCli = (argv: readonly string[]) => runCommand(process.execPath, [resolveCliScript(), ...argv]);

/** Runs `use` with a port that either accepts connections and never responds, or is closed. */
async function withPort(kind: "silent" | "closed", use: (url: string) => Promise<void>): Promise<void> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on("error", () => undefined)));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  const close = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    server.close();
    await once(server, "close");
  };
  if (kind === "closed") await close();
  try {
    await use(`http://127.0.0.1:${port}`);
  } finally {
    if (kind === "silent") await close();
  }
}

describe("the quorate process", () => {
  it("exits with 2 if the connection is refused", async () => {
    await withPort("closed", async (url) => {
      const { code, stdout, stderr } = await spawnCli(["put", "k", "v", "--endpoints", url, "--timeout", "500ms"]);
      expect([code, stdout]).toEqual([2, ""]);
      expect(stderr).toContain("[UNREACHABLE, outcome: not-applied]");
    });
  });

  it("exits with 7 and outcome not-applied if the server accepts the connection but never responds", async () => {
    await withPort("silent", async (url) => {
      const { code, stderr } = await spawnCli(["put", "k", "v", "--endpoints", url, "--timeout", "500ms"]);
      expect(code).toBe(7);
      expect(stderr).toContain("[DEADLINE, outcome: not-applied]");
    });
  });

  it("exits with 5 if `endpoint health` finds a closed or unresponsive endpoint", async () => {
    await withPort("closed", async (closed) => {
      await withPort("silent", async (silent) => {
        const argv = ["endpoint", "health", "--endpoints", `${closed},${silent}`, "--timeout", "500ms"];
        const { code, stdout } = await spawnCli(argv);
        expect(code).toBe(5);
        expect(stdout).toContain(`${closed} is unhealthy`);
        expect(stdout).toContain(`${silent} is unhealthy`);
      });
    });
  });

  it("exits with 0 and prints no error if standard output is closed", async () => {
    const cli = spawnProcess(process.execPath, [resolveCliScript(), "--help"]);
    cli.child.stdout?.destroy();
    expect([(await cli.waitForExit()).code, cli.stderr()]).toEqual([0, ""]);
  });
});
