// @isolated: replaces modules
import type * as promises from "node:dns/promises";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, it, vi } from "vitest";
import { hostFacts } from "@quorate/services/testing/memory-node.test-support";
import { type CliRunOptions, createClientError, runCli } from "../fake-cluster.test-support.ts";

/** DNS lookups of this host never complete. */
const silentHost = "silent.example";
vi.mock("node:dns/promises", async (original) => {
  const dns = await original<typeof promises>();
  const lookup = (...args: Parameters<typeof dns.lookup>): Promise<unknown> =>
    args[0] === silentHost ? new Promise(() => undefined) : dns.lookup(...args);
  return { ...dns, lookup };
});

// The system clock captures the real time when it loads, which the DNS timeout needs.
await import("@quorate/transport-grpc/system");

// The doctor measures disk latency and clock skew, which a busy host would turn into findings.
beforeEach(() => void vi.useFakeTimers({ toFake: ["Date", "performance"] }));

const members = [{ name: "n1", storeId: "s1", peerUrl: "http://n1:1" }];
const identity = { clusterId: "c", member: "n1", epoch: 1, storeId: "s1", stage: "member", joint: false };
const fakeExamine = () => {
  const facts = {
    nodeVersion: "24",
    wallMs: Date.now(),
    tookMs: 0,
    host: hostFacts,
    room: "ample",
    unreached: [],
    certificates: [],
  };
  return { ...identity, members, joining: [], ...facts };
};
const status = { ...identity, members: 1, version: "1", level: 8, storeLevel: 8, standings: [], machines: [] };
const answers: CliRunOptions["answers"] = {
  examine: fakeExamine,
  status: { ...status, collection: { waiting: 0, blockedBy: [], collected: 0 } },
  health: "serving",
  listKeys: [],
  members: { members },
  autopilot: { state: "off", nodes: [] },
};

describe("quorate doctor", () => {
  it("exits with 0 and prints a line per check if no action is required", async () => {
    const { code, stdout } = await runCli(["doctor", "--endpoints", "http://n1:1"], { answers });
    expect(code).toBe(0);
    expect(stdout).toMatch(/^note {2}cluster spare: .*\n {6}fix: .*three members/);
    expect(stdout).toMatch(/\nok {4}n1 disk: .*0.8 ms.* 2 ms.*\n/);
    expect(stdout).toMatch(/\nno action required\n$/);
  });

  it.each([
    [[], false],
    [["-w", "table"], false],
    [["--verbose"], true],
    [["-w", "json"], true],
  ])("with %j shows the memory plan and the lanes: %s, but always a lane that refuses", async (flags, isShown) => {
    const memoryPlan = { parts: { keys: 1 }, requestValuesBytes: 1, txnValuesBytes: 1 };
    const lanes = [{ name: "keys", bytes: 0, bytesMax: 1, waiting: 0, waitedMs: 0, refused: 1, refusedRecently: true }];
    const examine = () => ({ ...fakeExamine(), memoryPlan, lanes });
    const { stdout } = await runCli(["doctor", "--endpoints", "http://n1:1", ...flags], {
      answers: { ...answers, examine },
    });
    expect([stdout.includes("memory plan"), stdout.includes("lanes")]).toEqual([isShown, isShown]);
    expect(stdout).toContain("has refused requests in the last minute: lane keys");
  });

  it("exits with 5 and reports the finding in JSON if action is required", async () => {
    const sick = { ...answers, health: "not serving" };
    const { code, stdout } = await runCli(["doctor", "--endpoints", "http://n1:1", "-w", "json"], { answers: sick });
    expect(code).toBe(5);
    const { healthy, findings } = JSON.parse(stdout);
    expect(healthy).toBe(false);
    expect(findings[0]).toMatchObject({ urgency: "must", about: "n1", check: "quorum", todo: expect.any(String) });
  });

  it.each([
    [{}, 0, /^note {2}cluster endpoints: .* only the admin RPC/],
    [{ unreachable: ["s1"] }, 5, /cluster members: n1 is unreachable/],
    [{ diskFull: ["s1"] }, 5, /cluster space: the disk of n1 is full/],
  ])("diagnoses replicas with only the admin RPC from their members: %j", async (health, exitCode, text) => {
    const adminOnly = {
      examine: createClientError("UNIMPLEMENTED", "not-applied", 12),
      members: { members, ...health },
    };
    const { code, stdout } = await runCli(["doctor", "--endpoints", "http://n1:1"], { answers: adminOnly });
    expect([code, stdout]).toEqual([exitCode, expect.stringMatching(text)]);
  });

  it("exits with 5 if no member responds", async () => {
    const silent = { examine: createClientError("UNREACHABLE", "not-applied", 14) };
    const { code, stdout } = await runCli(["doctor", "--endpoints", "http://n1:1"], { answers: silent });
    expect(code).toBe(5);
    expect(stdout).toMatch(/^must {2}cluster endpoints: no cluster member responded/);
  });

  it("suggests quorate cert if a node requires a client certificate", async () => {
    const wants = "https://n1:1 ended the connection in its handshake: it wants a certificate from this end";
    const shut = { examine: createClientError("UNREACHABLE", "not-applied", 14, wants) };
    const { code, stdout } = await runCli(["doctor", "--endpoints", "https://n1:1"], { answers: shut });
    expect(code).toBe(5);
    expect(stdout).toMatch(/it wants a certificate from this end\n {6}fix: .*`quorate cert/);
  });
});

it("doctor reports PERMISSION_DENIED as a command error instead of a finding", async () => {
  const rejected = { examine: createClientError("PERMISSION_DENIED", "not-applied", 7) };
  const { stdout, stderr } = await runCli(["doctor", "--endpoints", "http://n1:1"], { answers: rejected });
  expect([stdout, stderr]).toEqual(["", expect.stringContaining("PERMISSION_DENIED")]);
});

describe("quorate doctor before a node's first start", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-doctor-"));
  const taken = createServer();
  afterAll(() => {
    taken.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const flags = [
    "doctor",
    "--name",
    "n1",
    "--listen-url",
    "http://127.0.0.1:0",
    "--listen-http-url",
    "http://127.0.0.1:0",
  ];

  it("checks the data directory, ports and disk without contacting a node", async () => {
    const fresh = join(directory, "data");
    const { code, stdout, calls } = await runCli([
      ...flags,
      "--data-dir",
      fresh,
      "--advertise-url",
      "http://127.0.0.1:1",
    ]);
    expect([code, calls]).toEqual([0, []]);
    expect(stdout).toContain(`n1 directory: ${fresh} does not exist yet`);
    expect(stdout).toContain("n1 port: --listen-url http://127.0.0.1:0 is free");
    expect(stdout).toContain("n1 disk: sync latency");
    const tilde = await runCli([...flags, "--data-dir", `${fresh}/~/q`, "--advertise-url", "http://127.0.0.1:1"]);
    expect(tilde.stdout).toContain(`${fresh}/~/q is in a folder named "~"`);
  });

  it("reports a port in use, a data directory with foreign files, and flags that `start` rejects", async () => {
    await once(taken.listen(0, "127.0.0.1"), "listening");
    const { port } = taken.address() as AddressInfo;
    writeFileSync(join(directory, "letter.txt"), "");
    const { code, stdout } = await runCli([
      ...flags,
      "--data-dir",
      directory,
      "--listen-url",
      `http://127.0.0.1:${port}`,
    ]);
    expect(code).toBe(5);
    expect(stdout).toMatch(/must {2}n1 port: cannot listen on --listen-url .*\n {6}fix: the port is already in use/);
    expect(stdout).toMatch(/must {2}n1 directory: .*letter\.txt/);
    const rejected = await runCli([...flags, "--listen-url", "http://0.0.0.0:0"]);
    expect([rejected.code, rejected.stdout]).toEqual([5, expect.stringMatching(/^must {2}start flags: .*--insecure/)]);
  });

  it("checks the bootstrap flags only if the data directory is empty", async () => {
    const [fresh, begun] = [join(directory, "data"), join(directory, "begun")];
    mkdirSync(begun);
    writeFileSync(join(begun, "CURRENT"), "");
    const wrong = ["--form", "--wait-to-join"];
    expect((await runCli([...flags, "--data-dir", fresh])).stdout).toMatch(/note {2}n1 flags: .* pass one of --form/);
    expect((await runCli([...flags, "--data-dir", fresh, ...wrong])).stdout).toMatch(
      /must {2}n1 flags: .*--form and --wait-to-join/,
    );
    const { code, stdout } = await runCli([...flags, "--data-dir", begun, ...wrong]);
    expect([code, stdout]).toEqual([0, expect.not.stringContaining("n1 flags")]);
  });

  it("reports clock skew against the nodes given by --join", async () => {
    const late = { ...answers, examine: () => ({ ...fakeExamine(), wallMs: Date.now() + 60_000 }) };
    const argv = [...flags, "--data-dir", join(directory, "data"), "--join", "http://n1:1", "--name", "n2"];
    const { code, stdout } = await runCli(argv, { answers: late });
    expect(code).toBe(5);
    expect(stdout).toMatch(/must {2}cluster clocks: the clock of n2 is 60 s behind that of n1/);
  });

  it("reports local findings and how to authenticate if the cluster rejects the request", async () => {
    const [fresh, begun] = [join(directory, "data"), join(directory, "member")];
    mkdirSync(begun);
    writeFileSync(join(begun, "CURRENT"), "");
    const rejected = { answers: { examine: createClientError("UNAUTHENTICATED", "not-applied", 16) } };
    const joining = await runCli([...flags, "--data-dir", fresh, "--join", "http://127.0.0.1:1"], rejected);
    expect([joining.code, joining.stderr]).toEqual([5, ""]);
    expect(joining.stdout).toContain(`ok    n1 directory: ${fresh} does not exist yet`);
    expect(joining.stdout).toMatch(/\nmust {2}cluster access: it went UNAUTHENTICATED\n {6}fix: .*--token-file FILE/);
    // An existing member needs no token to restart, so the rejection is only a note.
    const member = await runCli([...flags, "--data-dir", begun, "--join", "http://127.0.0.1:1"], rejected);
    expect([member.code, member.stdout]).toEqual([0, expect.stringContaining("note  cluster access: ")]);
    const both = await runCli([...flags, "--data-dir", fresh, "--endpoints", "http://127.0.0.1:1"], rejected);
    expect([both.code, both.stdout]).toEqual([5, expect.stringMatching(/n1 directory: [^]*must {2}cluster access: /)]);
  });

  it("gives up on a DNS lookup after --timeout", async () => {
    const silent = [
      "--insecure",
      "--advertise-url",
      `http://${silentHost}:1`,
      "--listen-http-url",
      `http://${silentHost}:0`,
    ];
    const { code, stdout } = await runCli([
      ...flags,
      "--data-dir",
      join(directory, "data"),
      ...silent,
      "--timeout",
      "50ms",
    ]);
    expect(code).toBe(5);
    expect(stdout).toMatch(/must {2}n1 address: silent\.example does not resolve: no DNS response within 50ms/);
    expect(stdout).toMatch(
      /must {2}n1 port: cannot listen on --listen-http-url .*\n {6}fix: .*no DNS response within 50ms/,
    );
  });

  it("accepts all flags of `start`, and connects to other nodes with the node's certificates", async () => {
    const data = ["--data-dir", join(directory, "data"), "--log-level", "warn", "--cors", "*"];
    const own = { cert: join(directory, "n.pem"), key: join(directory, "n.key"), ca: join(directory, "ca.pem") };
    const tls = ["--cert-file", own.cert, "--key-file", own.key, "--trusted-ca-file", own.ca, "--client-cert-auth"];
    const args = await runCli([...flags, ...data, ...tls, "--join", "https://n1:1"], { answers });
    expect(args.connected.at(-1)).toMatchObject({ endpoints: ["https://n1:1"], tls: own });
    expect(args.closed).toBe(args.connected.length);
    const other = ["--cacert", "other.pem"];
    const overridden = await runCli([...flags, ...data, ...tls, ...other, "--join", "https://n1:1"], { answers });
    expect(overridden.connected.at(-1)?.tls).toEqual({ ca: "other.pem" });
    const { code, stdout } = await runCli([...flags, ...data, "--form"]);
    expect([code, stdout]).toEqual([0, expect.stringContaining("no action required")]);
  });
});
