// @isolated: replaces modules
import { pino } from "pino";
import { expect, it, onTestFinished, vi } from "vitest";
import { runProgram } from "./program.ts";
import { type ServeFlags, compactionOf } from "./serve-flags.ts";

vi.mock("@quorate/node/internal", async (original) => ({
  ...(await original<object>()),
  createLogger: () => pino(process.stderr),
}));
vi.mock("../gateway/gateway.ts", () => ({ openGateway: () => Promise.reject(new Error("the flags were accepted")) }));
vi.mock("../server/listener.ts", () => ({
  Listener: class {
    listen = async (url: string) => url;
    drain = async () => undefined;
    close = () => undefined;
  },
}));

async function run(flags: string, variables: Readonly<Record<string, string>> = {}) {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => {
    write.mockRestore();
    vi.unstubAllEnvs();
  });
  const code = await runProgram(["--endpoints=http://127.0.0.1:1", ...flags.split(" ")]);
  return { code, stderr: write.mock.calls.join() };
}

const advertise = "--advertise-client-urls http://127.0.0.1:1";
const secure = "--listen-client-urls https://127.0.0.1:0";

it.each([
  ["--snapshot-count 5", "add --data-dir"],
  ["--peer-cert-allowed-cn a", "requires --data-dir"],
  ["--initial-cluster x", "no data directory, peer URLs or initial cluster"],
  [`${advertise} --listen-client-urls http://127.0.0.1:0,http://0.0.0.0:0`, "http://0.0.0.0:0 requires TLS"],
  [`${advertise} --listen-client-urls http://[::]:0 --insecure=false`, "or --insecure"],
  ["--listen-client-urls http://127.invalid:0", "or --insecure"],
  ["--listen-client-urls 127.0.0.1:0", "must be http://HOST:PORT"],
  ["--advertise-client-urls http://0.0.0.0:1", "cannot advertise http://0.0.0.0:1"],
  [secure, "requires --cert-file and --key-file"],
  [`${secure} --cert-file missing.pem --key-file missing.key`, "missing.pem cannot be read"],
  ["--client-cert-auth=true", "requires --trusted-ca-file"],
  ["--trusted-ca-file ca.pem", "require an https:// URL"],
  ["--quota-backend-bytes 8589934592", "between 0 and 4294967296"],
  ["--auto-compaction-mode revision --auto-compaction-retention 5m", "must be a number of revisions, got 5m"],
  ["--experimental-watch-progress-notify-interval 5", "between 100ms and 24h"],
  ["--namespace a/b", "letters, digits"],
  ["--token-file missing.token", "missing.token"],
  ["--endpoints ftp://127.0.0.1:1", "ftp://127.0.0.1:1"],
])("rejects %s with its cause", async (flags, cause) => {
  expect(await run(flags)).toEqual({ code: 2, stderr: expect.stringContaining(cause) });
});

it.each([
  `${advertise} --listen-client-urls http://0.0.0.0:0 --insecure`,
  "--listen-client-urls http://localhost:0,http://[::1]:0 --listen-metrics-urls http://0.0.0.0:0",
])("accepts %s", async (flags) => {
  expect((await run(flags)).stderr).toContain("the flags were accepted");
});

it.each(["ETCD_TRUSTED_CA_FILE", "ETCD_CLIENT_CERT_AUTH", "ETCD_CLIENT_CRL_FILE", "ETCD_CONFIG_FILE"])(
  "does not start without the protection that %s asks for",
  async (name) => {
    expect(await run("--name a", { [name]: "true" })).toEqual({ code: 2, stderr: expect.stringContaining(name) });
  },
);

it("warns about other ETCD_* variables", async () => {
  const { stderr } = await run("--name a", { ETCD_NAME: "b", ETCD_CLIENT_CERT_AUTH: "false", ETCD_CERT_FILE: "" });
  expect(stderr).toMatch(/ignoring .*ETCD_NAME.*the flags were accepted/s);
});

it.each([
  [undefined, "2", { mode: "periodic", retentionMs: 7_200_000 }],
  ["periodic", "1m30s", { mode: "periodic", retentionMs: 90_000 }],
  ["revision", "2", { mode: "revision", revisions: 2 }],
  ["revision", "0", { mode: "off" }],
])(
  "reads the compaction mode %s with retention %s as etcd does",
  (autoCompactionMode, autoCompactionRetention, expected) => {
    expect(compactionOf({ autoCompactionMode, autoCompactionRetention } as ServeFlags)).toEqual(expected);
  },
);
