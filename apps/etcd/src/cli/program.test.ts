import { expect, it, onTestFinished, vi } from "vitest";
import { runProgram } from "./program.ts";
import { type ServeFlags, compactionOf } from "./serve-flags.ts";

vi.mock("../gateway/gateway.ts", () => ({ openGateway: () => Promise.reject(new Error("the flags were accepted")) }));

const secure = "--listen-client-urls https://127.0.0.1:0";

it.each([
  ["--data-dir x", "unknown option '--data-dir'"],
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
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await runProgram(["--listen-client-urls=http://127.0.0.1:0", ...flags.split(" ")])).toBe(2);
  expect(write.mock.calls.join()).toContain(cause);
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
