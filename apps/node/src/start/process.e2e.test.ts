import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { runCommand } from "@quorate/harness";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type NodeProcess, startWithFlags, startNode } from "./process.test-support.ts";

let folder: string;
const started: NodeProcess[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-process-"));
});

afterEach(async () => {
  for (const node of started.splice(0)) {
    node.child.kill("SIGKILL");
    await node.ended();
  }
  rmSync(folder, { recursive: true });
});

/** Starts a node with this name and its own data directory in the test's folder. */
function startNamedNode(
  name: string,
  flags: readonly string[] = [],
  environment: Readonly<Record<string, string>> = {},
): NodeProcess {
  const process = startNode(
    ["--name", name, "--data-dir", join(folder, name), "--request-timeout", `${hangMs}ms`, ...flags],
    environment,
  );
  started.push(process);
  return process;
}

async function stop(process: NodeProcess | undefined, signal: NodeJS.Signals = "SIGTERM") {
  if (process === undefined) throw new Error("no such process");
  process.child.kill(signal);
  return process.ended();
}

async function readCommandLine({ child }: NodeProcess): Promise<string> {
  return (await runCommand("ps", ["-o", "args=", "-p", String(child.pid)])).stdout;
}

describe("`quorate start` arguments", () => {
  it("without a bootstrap mode, exits with 64, lists the four modes and creates no directory", async () => {
    const bare = startWithFlags(["--name", "n1", "--data-dir", join(folder, "n1")]);
    expect(await bare.ended()).toBe(64);
    for (const mode of ["--form", "--join", "--wait-to-join", "--initial-cluster"])
      expect(bare.stderr()).toContain(mode);
    expect(existsSync(join(folder, "n1"))).toBe(false);
    expect(bare.stdout()).toBe("");
  });

  it.each([
    [["--nope"], {}, "--nope"],
    [["--request-timeout", "5"], {}, `--request-timeout: "5"`],
    [["--form", "--standby"], {}, "--form"],
    [["--form", "--max-value-bytes", "3MiB"], {}, "--max-value-bytes"],
    [["--form"], { QUORATE_FAILPOINT: "reconfig-list=exit" }, "QUORATE_UNSAFE_FAILPOINTS=1"],
    [["--form", "--listen-url", "http://0.0.0.0:0"], {}, "--insecure"],
  ])("exits with 64 for the flags %o and the environment %o", async (flags, environment, message) => {
    const bare = startWithFlags([...flags, "--data-dir", join(folder, "n1")], environment);
    expect(await bare.ended()).toBe(64);
    expect(bare.stderr()).toContain(message);
    expect(existsSync(join(folder, "n1"))).toBe(false);
  });

  it("--list-failpoints prints one name per line", async () => {
    const bare = startWithFlags(["--list-failpoints"]);
    expect(await bare.ended()).toBe(0);
    expect(bare.stdout().split("\n")).toContain("reconfig-decide-joint");
  });
});

describe("a single-node cluster", () => {
  it("keeps acknowledged writes across SIGKILL, restarts without a bootstrap flag, and drains on SIGTERM", async () => {
    const first = await startNamedNode("n1", ["--form"]).ready();
    expect(first).toMatchObject({ ready: true, name: "n1", clusterId: expect.stringMatching(/./) });
    expect((await fetch(`${first.httpUrl}/v1/kv/k`, { method: "PUT", body: "v" })).status).toBe(201);
    expect(await stop(started[0], "SIGKILL")).toBe("SIGKILL");

    const again = startNamedNode("n1", ["--log-format", "console"]);
    const second = await again.ready();
    expect([second.clusterId, second.storeId]).toEqual([first.clusterId, first.storeId]);
    const response = await fetch(`${second.httpUrl}/v1/kv/k`);
    expect([response.status, await response.text()]).toEqual([200, "v"]);
    expect((await fetch(`${second.httpUrl}/readyz`)).status).toBe(200);
    expect(await stop(again)).toBe(0);
    expect(again.stderr()).toContain("stopped");
  });

  it("sizes the young generation unless NODE_OPTIONS sets its size", async () => {
    const [wide, chosen] = [
      startNamedNode("n1", ["--form"]),
      startNamedNode("n2", ["--form"], { NODE_OPTIONS: "--max-semi-space-size=8" }),
    ];
    await Promise.all([wide.ready(), chosen.ready()]);
    expect(await readCommandLine(wide)).toContain(" --max-semi-space-size=32 ");
    expect(await readCommandLine(chosen)).not.toContain("--max-semi-space-size");
  });

  it("sizes the young generation although a preloaded module has opened a file", async () => {
    const agent = join(folder, "agent.cjs");
    writeFileSync(agent, 'require("node:fs").openSync(__filename);');
    const node = startNamedNode("n1", ["--form"], { NODE_OPTIONS: `--require=${agent}` });
    await node.ready();
    expect(await readCommandLine(node)).toContain(" --max-semi-space-size=32 ");
  });

  it("does not grow its young generation at startup, but grows it under load", async () => {
    const { httpUrl, grpcUrl } = await startNamedNode("n1", ["--form"]).ready();
    const youngGenerationMebibytes = async (): Promise<number> => {
      const metrics = await (await fetch(`${httpUrl}/metrics`)).text();
      return Number(/^nodejs_heap_space_size_total_bytes\{space="new"\} (\d+)$/m.exec(metrics)?.[1]) / 1024 ** 2;
    };
    expect(await youngGenerationMebibytes()).toBeLessThanOrEqual(4);
    const client = connect({ endpoints: [grpcUrl], timeoutMs: hangMs });
    const writeAndMeasure = async (): Promise<number> => {
      await Promise.all(Array.from({ length: 1_000 }, (_, index) => client.put(`k${index}`, "v".repeat(1_000))));
      return await youngGenerationMebibytes();
    };
    await eventually(async () => expect(await writeAndMeasure()).toBeGreaterThan(4));
    client.close();
  });

  it("logs JSON to stderr, and prints only the ready line to stdout", async () => {
    const one = startNamedNode("n1", ["--form"]);
    await one.ready();
    await stop(one);
    expect(one.stdout().trimEnd().split("\n")).toHaveLength(1);
    for (const line of one.stderr().trimEnd().split("\n")) expect(JSON.parse(line)).toMatchObject({ node: "n1" });
  });
});

describe("a node that has not joined a cluster", () => {
  it("logs the URL of its UI, and serves its status and registers", async () => {
    const one = startNamedNode("n1", ["--wait-to-join"]);
    const { httpUrl, storeId } = await one.ready();
    const found = await fetch(`${httpUrl}/ui`, { redirect: "manual" });
    expect([found.status, found.headers.get("location")]).toEqual([308, "ui/"]);
    const registers = await fetch(`${httpUrl}/v1/registers`);
    expect(await registers.json()).toEqual({ storeId, registers: [], next: null });
    expect(await (await fetch(`${httpUrl}/v1/status`)).json()).toMatchObject({ stage: "blank", change: null });
    await eventually(() => expect(one.stderr()).toContain(`"url":"${httpUrl}/ui/"`));
  });
});

describe("a node that listens beyond loopback", () => {
  it("warns about --insecure even with --log-level silent", async () => {
    const open = ["--listen-http-url", "http://0.0.0.0:0", "--insecure", "--log-level", "silent"];
    const one = startNamedNode("n1", ["--form", ...open]);
    await one.ready();
    await eventually(() => expect(one.stderr()).toMatch(/\n$/));
    const lines = one.stderr().trimEnd().split("\n");
    expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { level: 40, msg: expect.stringContaining("--insecure") },
    ]);
  });
});

describe("a data directory", () => {
  it("that another process has open is rejected as LOCKED, without disturbing that process", async () => {
    const first = startNamedNode("n1", ["--form"]);
    const { httpUrl } = await first.ready();
    const second = startNamedNode("n1", ["--form"]);
    expect(await second.ended()).toBe(1);
    expect(second.stderr()).toContain("LOCKED");
    expect((await fetch(`${httpUrl}/v1/kv/k`, { method: "PUT", body: "v" })).status).toBe(201);
  });

  it("with unrelated files is rejected as FOREIGN and left unchanged", async () => {
    mkdirSync(join(folder, "n1"));
    writeFileSync(join(folder, "n1", "letter.txt"), "dear");
    const one = startNamedNode("n1", ["--form"]);
    expect(await one.ended()).toBe(1);
    expect(one.stderr()).toContain("FOREIGN");
    expect(existsSync(join(folder, "n1", "letter.txt"))).toBe(true);
  });

  it("of another member is rejected with an error that names its owner", async () => {
    const first = startNamedNode("n1", ["--form"]);
    await first.ready();
    await stop(first);
    const other = startNode(["--name", "other", "--data-dir", join(folder, "n1")]);
    started.push(other);
    expect(await other.ended()).toBe(5);
    expect(other.stderr()).toContain("STORE_MISMATCH");
    expect(other.stderr()).toContain("belongs to member n1");
    expect(other.stderr()).toContain("--name n1");
    expect(other.stdout()).toBe("");
  });

  it("of a member makes the node ignore all bootstrap flags", async () => {
    const first = startNamedNode("n1", ["--form"]);
    const { clusterId } = await first.ready();
    await stop(first);
    const again = startNamedNode("n1", ["--form", "--wait-to-join", "--initial-cluster", "n7=http://127.0.0.1:7"]);
    expect(await again.ready()).toMatchObject({ clusterId, grpcUrl: expect.stringContaining("http://127.0.0.1:") });
  });

  it("of a node that never joined still requires a valid bootstrap mode", async () => {
    const first = startNamedNode("n1", ["--wait-to-join"]);
    await first.ready();
    await stop(first);
    const again = startNamedNode("n1", ["--form", "--wait-to-join"]);
    expect(await again.ended()).toBe(64);
    expect(again.stderr()).toContain("--form and --wait-to-join cannot be combined");
  });

  it("is not created if the port is in use", async () => {
    const { grpcUrl } = await startNamedNode("n1", ["--form"]).ready();
    const second = startNamedNode("n2", ["--form", "--listen-url", grpcUrl]);
    expect(await second.ended()).toBe(1);
    expect(second.stderr()).toContain(`CANNOT_LISTEN: --listen-url ${grpcUrl}: the port is already in use`);
    expect(second.stderr()).not.toContain("No address added");
    expect(existsSync(join(folder, "n2"))).toBe(false);
  });

  it("is not created if the machine files cannot be loaded", async () => {
    const one = startNamedNode("n1", ["--form", "--machines", join(folder, "none.ts")]);
    expect(await one.ended()).toBe(1);
    expect(one.stderr()).toContain("none.ts: no such file");
    expect(existsSync(join(folder, "n1"))).toBe(false);
  });

  it("that was wiped is rejected with the commands that replace the member", async () => {
    const { grpcUrl } = await startNamedNode("n1", ["--form"]).ready();
    const second = startNamedNode("n2", ["--join", grpcUrl]);
    const { storeId } = await second.ready();
    await stop(second, "SIGKILL");
    rmSync(join(folder, "n2"), { recursive: true });
    const wiped = startNamedNode("n2", ["--join", grpcUrl]);
    expect(await wiped.ended()).toBe(5);
    expect(wiped.stderr()).toContain("STORE_MISMATCH");
    expect(wiped.stderr()).toContain(storeId);
    expect(wiped.stderr()).toMatch(/\n {2}quorate start --wait-to-join --name n2 --data-dir \S+ --listen-url \S+/);
    expect(wiped.stderr()).toMatch(
      /\n {2}quorate member replace n2 n2 --peer-urls http:\/\/127\.0\.0\.1:\d+ --endpoints \S+/,
    );
    expect(wiped.stdout()).toBe("");
  });
});
