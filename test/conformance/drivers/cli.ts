import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { runCli } from "../../../apps/node/src/cli/fake-cluster.test-support.ts";
import {
  type Call,
  type Calls,
  type Driver,
  type Result,
  type Target,
  selectCall,
  normalizeStepResult,
} from "../request.ts";

interface Connection extends Target {
  /** Replaces the client's `connect`. */
  readonly connect?: typeof connect;
}

type Output = Result & Readonly<Record<"entries" | "machines" | "members" | "results", readonly Result[]>>;

/** Converts `{ ifRevision: "r", ifAbsent: true }` to `--if-revision r --if-absent`. */
function toFlags(options: object): readonly string[] {
  return Object.entries(options).flatMap(([name, value]: [string, string | true | undefined]) => {
    const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return value === undefined ? [] : value === true ? [flag] : [flag, value];
  });
}

function cliCall(
  argv: readonly string[],
  read: (output: Output) => Result,
  { omits = [], stdin = "" }: { readonly omits?: readonly string[]; readonly stdin?: string } = {},
): Call<Connection> {
  return {
    omits,
    async send({ url, token, ca, discovery, allowEtcdKeys, connect: connectTo = connect }) {
      const flags = { endpoints: url, token, allowEtcdKeys, timeout: `${hangMs}ms`, writeOut: "json" };
      const { stdout, stderr } = await runCli(
        [...argv, ...toFlags({ ...flags, noDiscovery: discovery === false || undefined })],
        {
          stdin: [Buffer.from(stdin)],
          connect: (options) => connectTo(ca === undefined ? options : { ...options, tls: { ca } }),
        },
      );
      if (!stderr.startsWith('{"error"')) return read(JSON.parse(stdout || "{}") as Output);
      const { reason, outcome } = (JSON.parse(stderr) as { error: Result }).error;
      // Invalid input that the argument parser already detects is a usage error.
      return { reason: reason === "USAGE" ? "INVALID_ARGUMENT" : reason, outcome };
    },
  };
}

const outputAsResult = (output: Output): Result => output;
const parseTtl = ({ ttlMs }: Output): Result => ({ ttlMs });

const calls: Calls<Connection> = {
  put: ({ key, value, ttlMs, ...options }) =>
    cliCall(["put", key, value, ...toFlags({ ttl: ttlMs && `${ttlMs}ms`, ...options })], outputAsResult, {
      omits: ["created"],
    }),
  delete: ({ key, ...options }) => cliCall(["del", key, ...toFlags(options)], outputAsResult),
  execute: ({ machine, id, transition, input, ...options }) =>
    cliCall(
      ["execute", machine, id, transition, ...(input === undefined ? [] : [String(input)]), ...toFlags(options)],
      outputAsResult,
    ),
  deleteState: ({ machine, id, ...options }) =>
    cliCall(["state", machine, id, "--delete", ...toFlags(options)], outputAsResult),
  txn: ({ idempotencyKey, ...txn }) =>
    cliCall(
      ["txn", "-", ...toFlags({ idempotencyKey })],
      ({ succeeded, results }) => ({ succeeded, results: results.map(normalizeStepResult) }),
      {
        stdin: JSON.stringify(txn),
      },
    ),
  get: ({ key }) => cliCall(["get", key], ({ value, revision, version = 0 }) => ({ value, revision, version })),
  list: ({ reverse, ...options }) =>
    cliCall(["get", ...toFlags({ ...options, order: reverse && "descend" })], ({ entries }) => ({
      entries: entries.map(({ key, value, version }) => ({ key, value, version })),
    })),
  readState: ({ machine, id }) => cliCall(["state", machine, id], ({ status: _status, ...read }) => read),
  listStates: ({ machine, prefix }) =>
    cliCall(["state", machine, "--prefix", prefix], ({ machines }) => ({
      states: machines.map(({ id, state }) => ({ id, state })),
    })),
  alarms: ({ machine, id }) => cliCall(["state", machine, id], ({ alarms = [] }) => ({ alarms })),
  grantLease: ({ ttlMs }) => cliCall(["lease", "grant", `${ttlMs}ms`], parseTtl),
  keepAlive: ({ lease }) => cliCall(["lease", "keep-alive", lease, "--once"], parseTtl),
  revokeLease: ({ lease }) => cliCall(["lease", "revoke", lease], ({ revoked }) => ({ revoked })),
  showLease: ({ lease }) => cliCall(["lease", "timetolive", lease], ({ ttlMs, keys }) => ({ ttlMs, keys })),
  listLeases: ({ lease }) =>
    cliCall(["lease", "list"], ({ leases }) => ({ isListed: (leases as readonly string[]).includes(lease) })),
  lock: () => "quorate lock holds a lock only while a child process runs",
  members: () =>
    cliCall(["member", "list"], ({ members }) => ({ hasFirst: members.some(({ name }) => name === "n1") })),
};

/** The CLI, run in this process with the real client. */
export const cliDriver: Driver<Connection> = {
  name: "CLI",
  retriesWrites: true,
  connect: (target) => target,
  close() {},
  prepare: (request) => selectCall(calls, request),
};
