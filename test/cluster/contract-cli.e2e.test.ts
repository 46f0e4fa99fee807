import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { machineFiles } from "@quorate/demo";
import {
  type Cluster,
  type CommandOptions,
  quorate,
  resolveCliScript,
  runCommand,
  startCluster,
} from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";

const repository = fileURLToPath(new URL("../../", import.meta.url));

let cluster: Cluster;

beforeAll(async () => {
  const machines = machineFiles.flatMap((file) => ["--machines", file]);
  cluster = await startCluster({ names: ["n1", "n2", "n3"], flags: ["--request-timeout", "2s", ...machines] });
});

afterAll(() => cluster?.close());

afterEach(({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
});

describe("quorate put, get, del", () => {
  it("put prints OK and the revision, get prints the key and value, and del prints the number deleted", async () => {
    expect(await cli("put", "a", "one")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^OK \S+\n$/),
      stderr: "",
    });
    expect(await cli("get", "a")).toMatchObject({ code: 0, stdout: "a\none\n", stderr: "" });
    expect(await cli("get", "a", "--print-value-only")).toMatchObject({ code: 0, stdout: "one" });
    expect(await cli("del", "a")).toMatchObject({ code: 0, stdout: "1\n" });
    expect(await cli("del", "a")).toMatchObject({ code: 0, stdout: "0\n" });
    expect(await cli("get", "a")).toEqual({ code: 4, stdout: "", stderr: "" });
  });

  it("reads a value from stdin byte for byte", async () => {
    const bytes = Buffer.from([0x00, 0x0a, 0xff, 0x20, 0x0d, 0x0a]);
    await cliWith({ input: bytes }, "put", "bytes", "-");
    const got = await cli("get", "bytes", "-w", "json");
    expect(JSON.parse(got.stdout)).toMatchObject({ value: bytes.toString("base64"), encoding: "base64", version: 1 });
  });

  it("round-trips binary data through put and get --print-value-only", async () => {
    const script =
      'printf "\\377\\n" | "$0" "$1" put file - --endpoints "$2" && "$0" "$1" get file --print-value-only --endpoints "$2" | od -An -tx1';
    const { stdout } = await runCommand("sh", [
      "-c",
      script,
      process.execPath,
      resolveCliScript(),
      cluster.endpoints("n1").join(),
    ]);
    expect(stdout).toMatch(/^OK \S+\n ff 0a\n$/);
  });

  it("rejects a key that is not valid UTF-8", async () => {
    const script = '"$0" "$1" put "$(printf "men\\374")" v --endpoints "$2"';
    const { code, stderr } = await runCommand("sh", [
      "-c",
      script,
      process.execPath,
      resolveCliScript(),
      cluster.endpoints("n1").join(),
    ]);
    expect(code).toBe(3);
    expect(stderr).toContain("valid UTF-8");
  });
});

describe("quorate execute, member, reconfig, endpoint", () => {
  it("executes a transition and prints its output as JSON", async () => {
    const lee = await cli("execute", "icbm", "cli", "sign", '{"general":"Lee"}');
    expect(lee).toEqual({ code: 0, stdout: '{"launched":false}\n', stderr: "" });
    const ross = await cli("execute", "icbm", "cli", "sign", '{"general":"Ross"}');
    expect(ross).toEqual({ code: 0, stdout: '{"launched":true}\n', stderr: "" });
  });

  it("shows the state of a machine, and deletes it", async () => {
    await cli("execute", "icbm", "forgotten", "sign", '{"general":"Lee"}');
    const signed = await cli("state", "icbm", "forgotten");
    expect(signed).toMatchObject({ code: 0, stdout: expect.stringContaining('"Lee"'), stderr: "" });
    expect(await cli("state", "icbm", "forgotten", "--delete")).toEqual({ code: 0, stdout: "1\n", stderr: "" });
    expect(await cli("state", "icbm", "forgotten")).toEqual(await cli("state", "icbm", "never"));
  });

  it("lists the members, and changes nothing on a dry run", async () => {
    const list = JSON.parse((await cli("member", "list", "-w", "json")).stdout) as { members: { name: string }[] };
    expect(list.members.map(({ name }) => name).toSorted()).toEqual(["n1", "n2", "n3"]);
    expect(list).toMatchObject({ joint: false, clusterId: cluster.node("n1").info.clusterId });
    const table = await cli("member", "list", "-w", "table");
    for (const name of ["n1", "n2", "n3"]) expect(table.stdout).toMatch(new RegExp(`\\| ${name} +\\| member`));
    const dry = await cli("member", "remove", "n3", "--dry-run");
    expect(dry).toMatchObject({ code: 0, stdout: expect.stringContaining("nothing changed") });
    expect(await cli("reconfig", "status")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^no change is running\n/),
    });
    expect(JSON.parse((await cli("member", "list", "-w", "json")).stdout)).toEqual(list);
  });

  it("shows the progress of a change", async () => {
    const n4 = await cluster.start("n4", ["--standby"]);
    const added = await cli("member", "add", "n4", "--peer-urls", n4.info.grpcUrl);
    expect(added).toMatchObject({ code: 0, stdout: expect.stringMatching(/^member n4 added, epoch \d+\n$/) });
    expect(added.stderr).not.toBe("");
    const members = ["n1", "n2", "n3"].map((name) => `${name}=${cluster.node(name).info.grpcUrl}`).join(",");
    expect(await cli("reconfig", "--members", members)).toMatchObject({ code: 0 });
    expect(await n4.exited).toEqual({ code: 0, signal: null });
  });

  it("reports the health and status of each endpoint, and exits with 5 if any is unhealthy", async () => {
    const urls = cluster.endpoints().join(",");
    expect((await quorate(["endpoint", "health", "--endpoints", urls])).code).toBe(0);
    const dead = `http://127.0.0.1:${await freePort()}`;
    expect((await quorate(["endpoint", "health", "--endpoints", `${urls},${dead}`])).code).toBe(5);
    const status = await quorate(["endpoint", "status", "-w", "json", "--endpoints", urls]);
    const all = JSON.parse(status.stdout) as { member: string; stage: string }[];
    expect(all.map(({ member, stage }) => `${member} ${stage}`).toSorted()).toEqual([
      "n1 member",
      "n2 member",
      "n3 member",
    ]);
  });
});

describe("CLI exit code", () => {
  it.each([
    ["64 for an unknown verb", ["putt", "a", "b"], 64],
    ["64 for an unknown flag", ["put", "a", "b", "--if-absnt"], 64],
    ["64 for a missing argument", ["put", "a"], 64],
  ])("is %s", async (_, args, code) => {
    expect(await quorate(args)).toMatchObject({ code, stdout: "" });
  });

  it("is 5 or 6 for a write without a quorum, and 5 for a read", async () => {
    for (const name of ["n2", "n3"]) cluster.node(name).pause();
    const n1 = ["--endpoints", cluster.node("n1").info.grpcUrl];
    try {
      const [put, get] = await Promise.all([quorate(["put", "a", "b", ...n1]), quorate(["get", "a", ...n1])]);
      expect([5, 6]).toContain(put.code);
      expect(put.stderr).toMatch(put.code === 5 ? /outcome: not-applied/ : /outcome: unknown/);
      expect(get.code).toBe(5);
    } finally {
      for (const name of ["n2", "n3"]) cluster.node(name).resume();
    }
  });
});

describe("npm run -s quorate", () => {
  it("passes through the exit code, stdin and stdout, and resolves relative paths from the caller's directory", async () => {
    const folder = await mkdtemp(join(tmpdir(), "quorate-caller-"));
    const npm = (options: CommandOptions, ...args: readonly string[]) =>
      runCommand("npm", ["--prefix", repository, "run", "-s", "quorate", "--", ...args], { cwd: folder, ...options });
    const n1 = ["--endpoints", cluster.node("n1").info.grpcUrl];
    try {
      const put = await npm({ input: "from\nstdin" }, "put", "npm", "-", ...n1);
      expect(put).toMatchObject({ code: 0, stdout: expect.stringMatching(/^OK \S+\n$/) });
      expect((await npm({}, "get", "npm", ...n1)).stdout).toBe("npm\nfrom\nstdin\n");
      expect(await npm({}, "get", "nothing", ...n1)).toMatchObject({ code: 4, stdout: "" });
      await writeFile(join(folder, "config.json"), '{"nonsense":1}');
      const start = await npm({}, "start", "--config-file", "config.json");
      expect(start.code).toBe(64);
      expect(start.stderr).toContain("nonsense");
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});

function cli(...args: readonly string[]): ReturnType<typeof quorate> {
  return cliWith({}, ...args);
}

function cliWith(options: CommandOptions, ...args: readonly string[]): ReturnType<typeof quorate> {
  return quorate([...args, "--endpoints", cluster.endpoints("n1").join(",")], options);
}
