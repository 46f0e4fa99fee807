import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { selectsMember } from "./etcd-configuration.ts";
import { foreignFlags, isSecuritySetting } from "./etcd-flags.ts";
import { readMemberFlags } from "./member-flags.ts";
import { nodeSettingsOf } from "./node-settings.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function read(line: string, environment: NodeJS.ProcessEnv = {}) {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const flags = await readMemberFlags(line.split(" "), environment, warn);
  return { flags, node: nodeSettingsOf(flags, warn), warnings: warnings.join("\n") };
}

function configFile(text: string): string {
  writeFileSync(join(folder, "etcd.yml"), text);
  return `--config-file=${join(folder, "etcd.yml")}`;
}

it.each([
  [["-data-dir", "x"], { QUORATE_ENDPOINTS: "x" }, true],
  [[], { ETCD_CONFIG_FILE: "x" }, true],
  [["--endpoints=x"], { ETCD_DATA_DIR: "x" }, false],
  [[], { ETCD_DATA_DIR: "x" }, true],
  [["--name=a"], { ETCD_DATA_DIR: "x" }, false],
  [[], { ETCD_NAME: "x" }, false],
  [["snapshot", "restore", "--data-dir=x"], {}, false],
  [["--help"], { ETCD_DATA_DIR: "x" }, false],
])("%j with %j runs a member: %s", (args, environment, expected) => {
  expect(selectsMember(args, environment)).toBe(expected);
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
    "-name a --pre-vote --snapshot-count 5 --auto-tls=F --quota-backend-bytes=8589934592 --listen-peer-urls=http://a.invalid:1",
    { ETCD_NAME: "b", ETCD_AUTH_TOKEN_TTL: "7", ETCD_NAEM: "c", ETCD_CERT_FILE: "" },
  );
  expect(flags).toMatchObject({ name: "a", authTokenTtl: 7, quotaBackendBytes: 2 ** 32 });
  for (const part of ["ETCD_NAME", "ETCD_NAEM", "--pre-vote, --snapshot-count", "lowering", "a.invalid:1 has no TLS"])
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
  ["client-transport-security: { trusted: a }", "unknown security setting"],
  ["client-transport-securty: { cert-file: a }", "got a mapping"],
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
  ["--listen-peer-urls=http://0.0.0.0:1", "other members can reach"],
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
  await expect(read(`${configFile("")} --client-cert-auth`)).rejects.toThrow("would override");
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
