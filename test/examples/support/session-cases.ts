import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import { createTempDirectory } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, type TestContext } from "vitest";
import { withClient, withCluster } from "../../cluster/support/cluster-fixture.ts";
import { environmentOf, type Language } from "./programs.ts";
import { brokenConnection, nodeError, startScriptedNode } from "./scripted-node.ts";

interface Put {
  readonly id: string;
  readonly timeoutMs: number;
  readonly put: { readonly key: string };
}

type Stream = ServerDuplexStream<{ requests: Put[] }, object>;

/** The limit of the examples on the operations of a session. */
const operationsMax = 256;

const keysOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `k${index}`);
const succeed = ({ id }: Put, stream: Stream) => stream.write({ responses: [{ id, put: {} }] });
const failure = (reason: string, outcome: string, metadata = {}) => ({
  code: status.UNAVAILABLE,
  message: reason,
  reason,
  outcome,
  metadata,
});

/** Starts a node that passes each put of a session to `handle`, and ends a stream after its client has. */
async function startSessionNode(
  handle: (put: Put, stream: Stream) => unknown,
  onEnd = (stream: Stream): unknown => stream.end(),
) {
  const [keys, batches, clusterIds]: [string[], number[], Set<unknown>] = [[], [], new Set()];
  const Operate = (stream: Stream): void => {
    clusterIds.add(stream.metadata.get("quorate-cluster-id")[0]);
    stream.on("end", () => onEnd(stream));
    stream.on("data", ({ requests }: { requests: Put[] }) => {
      batches.push(requests.length);
      for (const request of requests) {
        keys.push(request.put.key);
        handle(request, stream);
      }
    });
  };
  return { url: await startScriptedNode({ Session: { Operate } }), keys, batches, clusterIds };
}

/** Runs `client load` to its end. The value of each key is its name, unless the line has one. */
async function load(language: Language, context: TestContext, lines: readonly string[], urls: readonly string[]) {
  const start = await language(context);
  const file = join(createTempDirectory("load").path, "lines");
  writeFileSync(file, lines.map((line) => (line.includes(" ") ? `${line}\n` : `${line} ${line}\n`)).join(""));
  const client = start("client", ["load", file], { QUORATE_ENDPOINTS: urls.join() });
  const { code } = await client.waitForExit();
  return { code, stdout: client.stdout(), stderr: client.stderr() };
}

/** Tests what a batched write does after each kind of failure. */
export function testSessionRetries(language: Language): void {
  const refuse = (error: object) => (put: Put, stream: Stream) => stream.write({ responses: [{ id: put.id, error }] });
  const abort = (error: object) => (_: Put, stream: Stream) => stream.emit("error", error);

  it.for([
    ["is refused", refuse(failure("NO_QUORUM", "not-applied"))],
    ["is unanswered when its stream ends with OK", (_: Put, stream: Stream) => stream.end()],
    ["is on a stream that is refused", abort(nodeError(status.UNAVAILABLE, "NOT_READY", "not-applied"))],
  ] as const)("a batched write that %s is retried, also past a node that is down", async ([, fail], context) => {
    const [first, last] = [await startSessionNode(fail), await startSessionNode(succeed)];
    const urls = [first.url, `http://127.0.0.1:${await freePort()}`, last.url];
    expect(await load(language, context, ["k"], urls)).toEqual({ code: 0, stdout: "stored 1\n", stderr: "" });
    expect([first.keys, last.keys, [...last.clusterIds]]).toEqual([["k"], ["k"], ["scripted"]]);
  });

  it.for([
    ["an unknown outcome", refuse(failure("NO_QUORUM", "unknown")), true],
    ["a broken stream", abort(brokenConnection), true],
    ["silence", () => {}, true],
    ["a permanent error", refuse(failure("PERMISSION_DENIED", "not-applied")), false],
  ] as const)("a batched write is not retried after %s", async ([, fail, isUnknown], context) => {
    const node = await startSessionNode(fail);
    const { code, stderr } = await load(language, context, ["k"], [node.url]);
    expect([code, node.keys]).toEqual([1, ["k"]]);
    expect(stderr).toMatch(isUnknown ? /^k: the outcome is unknown/ : /^k: (?!the outcome).*PERMISSION_DENIED/);
  });

  it("a batched write gets its response from a draining node, and later ones go elsewhere", async (context) => {
    const held: Put[] = [];
    const first = await startSessionNode(
      (put, stream) => held.push(put) === 1 && stream.write({ draining: true }),
      (stream) => stream.write({ responses: held.map(({ id }) => ({ id, put: {} })) }, () => stream.end()),
    );
    const last = await startSessionNode(succeed);
    const keys = keysOf(2 * operationsMax);
    expect((await load(language, context, keys, [first.url, last.url])).stdout).toBe(`stored ${keys.length}\n`);
    expect([...first.keys, ...last.keys].toSorted()).toEqual(keys.toSorted());
    expect(first.keys.length).toBeLessThanOrEqual(operationsMax);
  });
}

/** Tests how a session batches and paces its writes. */
export function testSessionLoads(language: Language): void {
  it("batched writes that an overloaded node refuses wait for its retry time, and hold back others", async (context) => {
    const error = failure("OVERLOADED", "not-applied", { retryAfterMs: "700" });
    const [refusedAt, waitsMs, timeoutsMs] = [new Map<string, number>(), [] as number[], new Set<number>()];
    const node = await startSessionNode((request, stream) => {
      const since = refusedAt.get(request.put.key);
      timeoutsMs.add(request.timeoutMs);
      if (since !== undefined) waitsMs.push(performance.now() - since);
      if (waitsMs.length > 0) return succeed(request, stream);
      refusedAt.set(request.put.key, performance.now());
      return stream.write({ responses: [{ id: request.id, error }] });
    });
    expect((await load(language, context, keysOf(1_000), [node.url])).stdout).toBe("stored 1000\n");
    expect(refusedAt.size).toBeLessThanOrEqual(operationsMax);
    expect(Math.min(...waitsMs)).toBeGreaterThanOrEqual(700);
    expect(node.keys).toHaveLength(1_000 + refusedAt.size);
    expect(Math.max(...node.batches)).toBeGreaterThan(1);
    expect([...timeoutsMs]).toEqual([2_500]);
  });

  it("batched writes reach real nodes, and an invalid one fails alone", async (context) => {
    await language(context);
    await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
      const keys = keysOf(2_000);
      const invalid = [`large ${"x".repeat(2_000_000)}`, `huge ${"x".repeat(5_000_000)}`];
      const urls = [environmentOf(cluster)["QUORATE_ENDPOINTS"] ?? ""];
      const { code, stdout, stderr } = await load(language, context, keys.toSpliced(1_000, 0, ...invalid), urls);
      expect([code, stdout], stderr).toEqual([1, "stored 2000\n"]);
      expect(stderr.match(/^\w+(?=: (?!the outcome))/gm)?.toSorted()).toEqual(["huge", "large"]);
      await withClient({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs }, async (client) => {
        const entries = await Array.fromAsync(client.list({ prefix: "" }));
        expect(entries.map(({ key, value }) => [key, Buffer.from(value).toString()])).toEqual(
          keys.toSorted().map((key) => [key, key]),
        );
      });
    });
  });
}
