import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readToken } from "./cluster-flags.ts";
import { selectsMember } from "./etcd-configuration.ts";
import { foreignFlags, isSecuritySetting } from "./etcd-flags.ts";
import { memberOptions, readMemberFlags } from "./member-flags.ts";
import { forwardingUrlOf } from "./member-urls.ts";
import { nodeSettingsOf } from "./node-settings.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function read(line: string, environment: NodeJS.ProcessEnv = {}) {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const flags = await readMemberFlags(line.split(" "), environment, warn);
  return { flags, node: nodeSettingsOf(flags, warn), warnings: warnings.join("\n") };
}

function configFile(text: string | Buffer): string {
  writeFileSync(join(folder, "etcd.yml"), text);
  return `--config-file=${join(folder, "etcd.yml")}`;
}

it.each([
  [["-data-dir", "x"], { QUORATE_ENDPOINTS: "x" }, true],
  [[], { ETCD_CONFIG_FILE: "x" }, true],
  [["--endpoints=x"], { ETCD_DATA_DIR: "x" }, false],
  [[], { ETCD_DATA_DIR: "x" }, true],
  [["--name=a"], { ETCD_DATA_DIR: "x" }, false],
  [["--name=a"], { ETCD_DATA_DIR: "x", ETCD_CERT_FILE: "c" }, true],
  [["--enable-v2"], { ETCD_DATA_DIR: "x" }, true],
  [["--enable-v2"], {}, false],
  [["--cert-file=c"], { ETCD_DATA_DIR: "x" }, true],
  [["--cert-file=c", "--listen-client-urls=u"], { ETCD_DATA_DIR: "x" }, false],
  [[], { ETCD_CERT_FILE: "c", ETCD_LISTEN_CLIENT_URLS: "u" }, true],
  [[], { ETCD_NAME: "x" }, false],
  [["snapshot", "restore", "--data-dir=x"], {}, false],
  [["-name", "a"], {}, true],
  [["--advertise-client-urls", "http://0.0.0.0:1"], {}, true],
  [["--advertise-client-urls=http://0.0.0.0:1"], { QUORATE_ENDPOINTS: "x" }, false],
  [["--help"], { ETCD_DATA_DIR: "x" }, false],
])("%j with %j runs a member: %s", (args, environment, expected) => {
  expect(selectsMember(args, environment)).toBe(expected);
});

it("runs a member for any of its own flags if a variable names the data directory", () => {
  const flags = memberOptions().map((option) => `--${option.name()}`);
  expect(flags.filter((flag) => !selectsMember([flag], { ETCD_DATA_DIR: "x" }))).toEqual([]);
});

it("has etcd's defaults", async () => {
  expect(await read("--data-dir=")).toMatchObject({
    flags: { name: "default", dataDir: "default.etcd", listenClientUrls: ["http://localhost:2379"] },
    node: { url: "http://localhost:2380", initial: { state: "new", others: [] }, tls: undefined },
    warnings: "",
  });
});

it("prefers flags to variables, and warns about whatever has no effect", async () => {
  const { flags, warnings } = await read(
    "-name a --pre-vote --snapshot-count 5 --auto-tls=F --quota-backend-bytes=8589934592",
    { ETCD_NAME: "b", ETCD_AUTH_TOKEN_TTL: "7", ETCD_VERSION: "c", ETCD_CERT_FILE: "" },
  );
  expect(flags).toMatchObject({ name: "a", authTokenTtl: 7, quotaBackendBytes: 2 ** 32 });
  for (const part of ["ETCD_NAME", "ETCD_VERSION", "--pre-vote, --snapshot-count", "lowering"])
    expect(warnings).toContain(part);
});

it("reads a configuration file with a byte order mark, CRLF and empty values, instead of the flags", async () => {
  const text = `\uFEFFname: 007
wal-dir:
cors: ~
proxy: 'off'
log-outputs: [stderr]
force-new-cluster: false
experimental-watch-progress-notify-interval: 5000000000
listen-peer-urls: https://localhost:1
cipher-suites: [
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
]
self-signed-cert-validity: 1
discovery:
client-transport-security:
  client-cert-auth: yes
  auto-tls:
  allowed-hostname: [h]
peer-transport-security: { cert-file: c, key-file: k, trusted-ca-file: ca, allowed-cn: [x, y] }
`;
  expect(await read(`${configFile(text.replaceAll("\n", "\r\n"))} --max-txn-ops=5 --namespace=n`)).toMatchObject({
    flags: {
      maxTxnOps: 128,
      clientCertAuth: true,
      clientCertAllowedHostname: ["h"],
      watchProgressNotifyInterval: 5_000,
    },
    node: {
      name: "007",
      namespace: "n",
      tls: { trustedCaFile: "ca", peerCertAllowedCn: ["x", "y"], tlsMinVersion: "TLS1.3" },
    },
    warnings: "ignoring --max-txn-ops: --config-file takes precedence",
  });
});

it.each([
  ["name: [", "cannot read --config-file"],
  ["ETCD_NAME=a", "must be a mapping"],
  ["name: a\n---\ndata-dir: d", "several YAML documents"],
  ["---\n---\ndata-dir: d", "several YAML documents"],
  ["name: a\nstorage: /data", "is an unknown setting"],
  ["name: a\nmember: { data-dir: d }", "is an unknown setting"],
  ["client-transport-security: { trusted: a }", "did you mean trusted-ca-file?"],
  ["client-transport-security: { mode: a }", "unknown security setting"],
  ["client-transport-securty: { cert-file: a }", "unknown section with security settings"],
  ["data-dir: { path: a }", "got a mapping"],
  ["name: a\n---\nclient-transport-security: { cert-file: a }", "several YAML documents"],
  ["max-txn-ops: 1.5", "must be an integer"],
  ["peer-transport-security: { allowed-hostname: a }", "is not supported"],
  ["max-txn-ops: many", /max-txn-ops in .* "many"/],
])("rejects the file %s", async (text, cause) => {
  await expect(read(configFile(text))).rejects.toThrow(cause);
});

it.each([
  ["--nmae=a", "not a flag of a member"],
  ["--client-cert-auth false", 'got "false"'],
  ["--wal-dir --client-cert-auth", "--wal-dir requires a value"],
  ["--auth-token=jwt,priv-key=a", "--auth-token is not supported"],
  ["--form", "--force-new-cluster"],
  ["--peer-trusted-ca-file=a", "requires an https:// URL"],
  ["--listen-peer-urls=https://localhost:1 --peer-auto-tls --peer-client-cert-auth", "require --peer-trusted-ca-file"],
  ["--initial-cluster=default=http://0.0.0.0:1,b=http://b.invalid:1", "other members can reach"],
  ["--initial-cluster=a=http://localhost:1", "must include default=http://localhost:2380"],
  ["--initial-cluster-state=old", "new, existing"],
  ["--initial-cluster-state=existing", "requires the other members"],
  ["--zone=witness", "on no other member"],
  ["--witness", "requires two other members"],
])("rejects %s", async (line, cause) => {
  await expect(read(line)).rejects.toThrow(cause);
});

it("never ignores a security setting", async () => {
  expect([...foreignFlags].filter(([name, { treatment }]) => treatment === "warn" && isSecuritySetting(name))).toEqual(
    [],
  );
  await expect(read(`${configFile("name: a")} --client-cert-auth`)).rejects.toThrow("would override");
  await expect(read("--trusted-ca-file=", { ETCD_TRUSTED_CA_FILE: "a" })).rejects.toThrow("would override");
  await expect(read("--name=a", { ETCD_CA_FILE: "a" })).rejects.toThrow("unknown security setting");
});

it("accepts the numbers with which etcd disables a limit or selects its default", async () => {
  const { flags, warnings } = await read(configFile("quota-backend-bytes: -1\nauth-token-ttl: 0"));
  expect(flags).toMatchObject({ quotaBackendBytes: 2 ** 32, authTokenTtl: 0 });
  expect(warnings).toContain("from unlimited to its maximum");
});

it("starts with the variables of an image and of Kubernetes services, whatever their names", async () => {
  const names = "VERSION TLS_SERVICE_HOST SERVICE_PORT_CLIENT_TLS AUTH_PORT AUTH_PORT_2379_TCP TLS_PORT_53_UDP_ADDR";
  const environment = Object.fromEntries(names.split(" ").map((name) => [`ETCD_${name}`, "1"]));
  for (const line of ["--name=a", configFile("name: a")])
    expect((await read(line, environment)).warnings).toMatch(/^ignoring ETCD_VERSION: .*$/);
});

it.each([
  ["quota-backend-bytes: 1.073741824e+09", { quotaBackendBytes: 2 ** 30 }],
  [
    "max-txn-ops: 1_000\nmax-request-bytes: 0x1000\nname: 1e3",
    { maxTxnOps: 1_000, maxRequestBytes: 4_096, name: "1e3" },
  ],
  ["name: a\nname: b", { name: "b" }],
  ["name: a\n---\n", { name: "a" }],
  ["name: a\nself-signed-cert-validity: 10", { name: "a" }],
  ["Data-Dir: d\nname: a\nNAME: b", { dataDir: "d", name: "a" }],
  ["Client-Transport-Security: { Client-Cert-Auth: y }", { clientCertAuth: true }],
  ["# comment\rname: a\rdata-dir: d\r", { name: "a", dataDir: "d" }],
  [Buffer.from("\uFEFFname: a"), { name: "a" }],
])("reads the file %j as etcd does", async (text, expected) => {
  expect((await read(configFile(text))).flags).toMatchObject(expected);
});

it("does not abandon the directory that holds the data in place of the one that a capitalized key names", async () => {
  const name = join(folder, "former");
  mkdirSync(`${name}.etcd/node`, { recursive: true });
  const text = `name: ${name}\nData-Dir: ${folder}/intended\n`;
  expect(await read(configFile(text))).toMatchObject({
    flags: { dataDir: `${name}.etcd` },
    warnings: expect.stringContaining("ignoring Data-Dir"),
  });
});

it.each([
  "--listen-peer-urls=http://0.0.0.0:80",
  "--listen-peer-urls=http://[::]:80",
  "--initial-advertise-peer-urls=http://0.0.0.0:80 --initial-cluster=default=http://0.0.0.0:80",
])("advertises a loopback address for %s", async (line) => {
  expect((await read(line, { ETCD_INSECURE: "true" })).node).toMatchObject({
    url: "http://127.0.0.1:80",
    initial: { others: [] },
  });
});

it("keeps the stored URL of a member that has peers, if its flags give only a wildcard", async () => {
  const directory = join(folder, "stored");
  mkdirSync(directory);
  const stored = { address: "http://a.invalid:1", others: ["http://b.invalid:1"] };
  writeFileSync(join(directory, "quorate-member.json"), JSON.stringify(stored));
  expect((await read(`--data-dir=${directory} --insecure --listen-peer-urls=http://0.0.0.0:1`)).node.url).toBe(
    stored.address,
  );
});

it("forwards writes to the peer's host if its client URL is a wildcard", () => {
  expect(forwardingUrlOf(["http://localhost:1", "https://[::]:2"], "http://a.invalid:3")).toBe("https://a.invalid:2");
});

it.each(["n".repeat(100), "host:2380", "_", "节点"])(
  "derives distinct node names from %s, on which the members agree",
  async (stem) => {
    const cluster = `--initial-cluster=${stem}1=http://localhost:1,${stem}2=http://localhost:2`;
    const [first, second] = [await read(`--name=${stem}1 ${cluster}`), await read(`--name=${stem}2 ${cluster}`)];
    expect(first.node.name).toMatch(/^[a-z\d][\w.-]{0,63}$/);
    expect(second.node.initial?.others).toEqual([{ name: first.node.name, url: first.node.url }]);
  },
);

it("treats an empty token file as no token", async () => {
  writeFileSync(join(folder, "token"), "\n");
  expect((await read(`--token-file=${folder}/token`)).node.token).toBeUndefined();
});

it("treats an empty path as no token file", async () => {
  expect(await readToken({ namespace: "n", discovery: true, tokenFile: "" }, {})).toBeUndefined();
});

it("rejects a near miss of a setting, and ignores other unknown variables", async () => {
  await expect(read("--name=a", { ETCD_DATADIR: "/data" })).rejects.toThrow("did you mean data-dir?");
  await expect(read(configFile("data_dir: /data"))).rejects.toThrow("did you mean data-dir?");
  await expect(read("--name=a", { ETCD_DATA_DIRECTORY: "/data" })).rejects.toThrow("did you mean data-dir?");
  await expect(read("--name=a", { ETCD_ADVERTISED_CLIENT_URL: "u" })).rejects.toThrow("advertise-client-urls?");
  expect((await read("--data-dir=d", { ETCD_VERSION: "3" })).flags.dataDir).toBe("d");
});

it("expands ~ in a path", async () => {
  expect((await read(configFile("data-dir: ~/m1"))).flags.dataDir).toBe(join(homedir(), "m1"));
});
