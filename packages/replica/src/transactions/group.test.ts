import { describe, expect, it, onTestFinished } from "vitest";
import type { Message } from "../api/frame.ts";
import type { Failpoint, Transport } from "../api/ports.ts";
import type { Contents, Resolution, Transform } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestClusterOptions, TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { evaluationMs } from "./evaluation.ts";
import { groupSizeLimit } from "./group.ts";
import { transactionFailpoints } from "./lock-resolver.ts";

/** Starts three nodes. Groups are coordinated by `n3`, which calls `hooks.at` at each failpoint. */
async function startAt(options: TestClusterOptions) {
  const reached: string[] = [];
  const hooks: { at: Failpoint } = { at: () => Promise.resolve() };
  const failpoint = (name: string): Promise<void> => {
    reached.push(name);
    return hooks.at(name);
  };
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, { ...options, failpoint });
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  const transact = <Output>(keys: readonly string[], transform: Transform<Output>, timeoutMs = 5_000) =>
    n3.replica.transact(keys, transform, cluster.now() + timeoutMs);
  const append = (keys: string, letter: string, timeoutMs?: number) =>
    transact(keys.split(""), appendToAll(letter), timeoutMs);
  const readTexts = (keys: string) => Promise.all(keys.split("").map((key) => cluster.get(n1, key)));
  const commitCount = () => reached.filter((name) => name === "txn-decided").length;
  return { cluster, n1, n2, n3, hooks, transact, append, texts: readTexts, commits: commitCount };
}

function textOf(contents: Contents, key: string): string {
  return decodeText(contents.get(key)?.payload ?? new Uint8Array());
}

/** Appends a letter to all keys, and returns their earlier values. */
function appendToAll(letter: string): (contents: Contents) => Resolution<string[]> {
  return (contents) => {
    const keys = [...contents.keys()];
    const writes = new Map(keys.map((key) => [key, encodeText(textOf(contents, key) + letter)]));
    return { writes, output: keys.map((key) => textOf(contents, key)) };
  };
}

const withLocks = { limits: { alwaysLocks: true } };
const readOnly = (contents: Contents): Resolution<Contents> => ({ writes: new Map(), output: contents });
/** Background repair would copy a lock that only the coordinator's store has accepted. */
const isRepair = ({ kind }: Message["body"]): boolean => kind === "compare" || kind === "fetch";
const neverResolve = (): Promise<never> => new Promise(() => {});
const errorOf = (task: Promise<unknown>): Promise<unknown> => task.catch((error: unknown) => error);

describe.each([
  ["one accept", false],
  ["locks", true],
])("a group commit of conflicting transactions with %s", (_, alwaysLocks) => {
  const start = (options: TestClusterOptions = {}) =>
    startAt({ ...options, limits: { ...options.limits, alwaysLocks } });

  it("tells a transform the revision of its write, even if it was too slow for its first group", async () => {
    const { cluster, n1, transact } = await start();
    let runs = 0;
    const slow = transact(["a", "b"], async (contents, nextRevisionOf) => {
      const output = nextRevisionOf?.("a");
      if (runs++ === 0) await cluster.clock.sleep(2 * evaluationMs);
      return { ...appendToAll("1")(contents), output };
    });
    const [revision] = await Promise.all([slow, transact(["a", "b"], readOnly)]);
    expect(await n1.replica.read("a", cluster.now() + 5_000)).toMatchObject({ revision });
  });

  it("commits conflicting transactions with one write, in arrival order", async () => {
    const { append, texts: readTexts, commits: commitCount } = await start();
    const outputs = await Promise.all([append("ab", "1"), append("bc", "2"), append("ac", "3")]);
    expect(outputs).toEqual([
      ["", ""],
      ["1", ""],
      ["1", "2"],
    ]);
    expect(await readTexts("abc")).toEqual(["13", "12", "23"]);
    expect(commitCount()).toBe(1);
  });

  it("shows each transaction the final revision and version of the earlier writes", async () => {
    const { cluster, n1, n3, append, transact, commits: commitCount } = await start();
    const before = await cluster.put(n1, "b", "0");
    const reported = new Map<string, unknown>();
    const [, first, , , last] = await Promise.all([
      append("ab", "1"),
      transact(["a", "b"], readOnly),
      append("ab", "2"),
      n3.replica.transact(["a", "b"], appendToAll("3"), cluster.now() + 5_000, { onKey: reported.set.bind(reported) }),
      transact(["a", "b"], readOnly),
    ]);
    expect(commitCount()).toBe(1);
    for (const key of ["a", "b"]) {
      const stored = await n1.replica.read(key, cluster.now() + 5_000);
      expect(last.get(key)).toEqual(stored);
      expect(reported.get(key)).toEqual({ revision: stored?.revision, version: key === "a" ? 3 : 4 });
    }
    const after = await cluster.put(n1, "b", "4");
    const states = [before, first.get("b"), last.get("b"), after];
    expect(states.map((state) => state?.version)).toEqual([1, 2, 4, 5]);
    expect(new Set(states.map((state) => state?.revision)).size).toBe(4);
  });

  it("lets only the first of several compare-and-sets on the same revision succeed", async () => {
    const { cluster, n1, transact, commits: commitCount } = await start();
    const { revision } = await cluster.put(n1, "b", "same");
    const compareAndSwap: Transform<boolean> = (contents) => {
      const isEqual = contents.get("b")?.revision === revision;
      return { writes: new Map(isEqual ? [["b", encodeText("same")]] : []), output: isEqual };
    };
    expect(await Promise.all([1, 2, 3].map(() => transact(["a", "b"], compareAndSwap)))).toEqual([true, false, false]);
    expect(commitCount()).toBe(1);
  });

  it("restarts the version of a key that one transaction deletes and the next creates", async () => {
    const { cluster, n1, append, transact } = await start();
    await append("ab", "0");
    const remove = () => ({ writes: new Map([["b", undefined]]), output: undefined });
    await Promise.all([append("ab", "1"), transact(["a", "b"], remove), append("ab", "2")]);
    expect(await n1.replica.read("b", cluster.now() + 5_000)).toMatchObject({ version: 1, payload: encodeText("2") });
  });

  it("isolates one transaction's error, invalid write, modified input or failing callback from the others", async () => {
    const { cluster, n3, append, transact, texts: readTexts, commits: commitCount } = await start();
    const error = new Error("refused");
    const fail = (): never => {
      throw error;
    };
    const mutateAndFail: Transform<never> = (contents) => (contents.get("a")?.payload.fill(0), fail());
    const results = await Promise.all([
      append("ab", "1"),
      errorOf(transact(["a", "b"], mutateAndFail)),
      errorOf(transact(["a", "b"], () => Promise.reject(error))),
      errorOf(transact(["a", "b"], () => ({ writes: new Map([["c", encodeText("x")]]), output: 0 }))),
      errorOf(n3.replica.transact(["a", "b"], readOnly, cluster.now() + 5_000, { onPrimary: fail })),
      append("ac", "2"),
    ]);
    expect(results.slice(1)).toMatchObject([error, error, { reason: "INVALID_ARGUMENT" }, error, ["1", ""]]);
    expect(await readTexts("abc")).toEqual(["12", "1", "2"]);
    expect(commitCount()).toBe(1);
  });

  it("returns no result or error that depends on an aborted write", async () => {
    const { cluster, n1, hooks, append, transact } = await start();
    // The put aborts the group before it is evaluated.
    hooks.at = async (name) => {
      if (name !== "txn-held") return;
      hooks.at = () => Promise.resolve();
      await cluster.put(n1, "b", "w");
    };
    const results = await Promise.all([
      append("ab", "1"),
      transact(["a", "b"], readOnly).then((contents) => textOf(contents, "b")),
      errorOf(transact(["a", "b"], (contents) => Promise.reject(new Error(textOf(contents, "b"))))),
    ]);
    expect(results).toEqual([["", "w"], "w1", new Error("w1")]);
  });

  it("does not apply a transaction that timed out between its evaluation and the commit", async () => {
    const { cluster, append, transact, texts: readTexts } = await start();
    const slowAppend: Transform<string[]> = (contents) => cluster.pause(15).then(() => appendToAll("2")(contents));
    const results = await Promise.all([errorOf(append("ab", "1", 10)), transact(["a", "b"], slowAppend)]);
    expect(results).toMatchObject([{ outcome: "not-applied" }, ["", ""]]);
    expect(await readTexts("ab")).toEqual(["2", "2"]);
  });

  it("reports an unknown outcome only to the writers if its commit times out", async () => {
    const { cluster, n1, n2, hooks, append, transact } = await start();
    hooks.at = async (name) => {
      if (name === "txn-held") for (const node of [n1, n2]) node.crash();
    };
    const startedAt = cluster.now();
    const short = errorOf(append("ab", "1", 100)).then((error) => ({ error, tookMs: cluster.now() - startedAt }));
    const results = await Promise.all([short, errorOf(transact(["a", "b"], readOnly)), errorOf(append("ab", "2"))]);
    expect(results).toMatchObject([
      { error: { outcome: "unknown" }, tookMs: 1_100 },
      { outcome: "not-applied" },
      { outcome: "unknown" },
    ]);
  });

  it("is delayed only once by a transaction function that never returns", async () => {
    const { cluster, append, transact, texts: readTexts } = await start();
    const startedAt = cluster.now();
    const [first, stuck, last] = [
      append("ab", "1"),
      errorOf(transact(["a", "b"], neverResolve, 500)),
      append("ab", "2"),
    ];
    await Promise.all([first, last]);
    await append("ab", "3");
    expect(cluster.now() - startedAt).toBeLessThan(2 * evaluationMs);
    expect(await stuck).toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    expect(await readTexts("ab")).toEqual(["123", "123"]);
  });

  it("gives a slow transaction function enough time on its second run, although its keys stay busy", async () => {
    const { cluster, append, transact, texts: readTexts } = await start();
    let [runs, isOver] = [0, false];
    const slow = transact(["a", "b"], async (contents) => {
      runs++;
      await cluster.pause(300);
      return appendToAll("s")(contents);
    }).finally(() => (isOver = true));
    let expected = 1;
    for (; !isOver; expected++) await append("ab", ".").then(() => cluster.pause(20));
    await slow;
    expect(runs).toBe(2);
    expect((await readTexts("a"))[0]).toMatch(/^\.{5,}s\.?$/);
    expect((await readTexts("b"))[0]).toHaveLength(expected);
  });

  it("admits a bounded number of transactions", async () => {
    const { append, texts: readTexts, commits: commitCount } = await start();
    await Promise.all(Array.from({ length: groupSizeLimit + 1 }, () => append("ab", ".")));
    expect((await readTexts("b"))[0]).toHaveLength(groupSizeLimit + 1);
    expect(commitCount()).toBe(2);
  });

  it("limits the total size of its keys", async () => {
    const { transact, commits: commitCount } = await start();
    const keys = Array.from({ length: 30 }, (_, index) => `k${index}`.padEnd(1_000, "."));
    await Promise.all(keys.map((key) => transact(["a", key], appendToAll("."))));
    expect(commitCount()).toBe(2);
  });

  it("leaves the writes that do not fit into its commit record to the next group", async () => {
    const { transact, texts: readTexts, commits: commitCount } = await start({ limits: { payloadBytesMax: 1_000 } });
    const writeLarge = (key: string) => () => ({ writes: new Map([[key, encodeText("x".repeat(400))]]), output: key });
    const keys = ["b", "c", "d", "e", "f"];
    expect(await Promise.all(keys.map((key) => transact(["a", key], writeLarge(key))))).toEqual(keys);
    expect((await readTexts("bcdef")).map((text) => text?.length)).toEqual(keys.map(() => 400));
    expect(commitCount()).toBe(3);
  });

  it("commits a value of the maximum size to one busy key in a group of its own", async () => {
    const { transact, texts: readTexts, commits: commitCount } = await start({ limits: { payloadBytesMax: 1_000 } });
    const writeLargest = () => ({ writes: new Map([["b", encodeText("x".repeat(1_000))]]), output: undefined });
    await Promise.all([transact(["a", "b"], appendToAll(".")), transact(["b"], writeLargest)]);
    expect((await readTexts("b"))[0]).toHaveLength(1_000);
    expect(commitCount()).toBe(2);
  });

  it("counts the keys of a read-only transaction towards the size of its commit record", async () => {
    const limits = { payloadBytesMax: 100_000, frameBytesMax: 500_000 };
    const { transact, texts: readTexts, commits: commitCount } = await start({ limits });
    const keys = ["a", "b", ...Array.from({ length: 100 }, (_, index) => `k${index}`.padEnd(1_000, "."))];
    const writeLarge = () => ({ writes: new Map([["b", encodeText("x".repeat(100_000))]]), output: undefined });
    await Promise.all([transact(keys, readOnly), transact(["a", "b"], writeLarge)]);
    expect([(await readTexts("b"))[0]?.length, commitCount()]).toEqual([100_000, 2]);
  });

  it("commits a transaction that sets primaryBytesMax in a group of its own", async () => {
    const { transact, texts: readTexts, commits: commitCount } = await start({ limits: { payloadBytesMax: 1_000 } });
    const writes = new Map([["b", encodeText("x".repeat(5_000))]]);
    const writeLarge = () => ({ writes, primaryBytesMax: 5_000, output: undefined });
    await Promise.all([transact(["a", "b"], readOnly), transact(["b", "c"], writeLarge)]);
    expect((await readTexts("b"))[0]).toHaveLength(5_000);
    expect(commitCount()).toBe(2);
    await expect(transact(["a", "b"], writeLarge)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });

  it.each(transactionFailpoints)(
    "stays atomic and releases its keys if its coordinator crashes at %s",
    async (point) => {
      const { cluster, n1, n2, n3, hooks, append } = await start();
      const reached = Promise.withResolvers<void>();
      hooks.at = (name) => (name === point ? (reached.resolve(), neverResolve()) : Promise.resolve());
      const calls = [append("ab", "1"), append("bc", "2"), append("ac", "3")].map(errorOf);
      await reached.promise;
      n3.crash();
      hooks.at = () => Promise.resolve();
      const diedAtMs = cluster.now();
      const deadline = diedAtMs + 5_000;
      const [found] = await Promise.all([
        n1.replica.transact(["a", "b", "c"], readOnly, deadline),
        n2.replica.transact(["b", "c"], readOnly, deadline),
      ]);
      const { version } = await cluster.put(n2, "c", "free");
      expect(cluster.now() - diedAtMs).toBeLessThan(1_000);
      const isDecided = point === "txn-decided" || point === "txn-finished";
      expect(["a", "b", "c"].map((key) => textOf(found, key))).toEqual(isDecided ? ["13", "12", "23"] : ["", "", ""]);
      expect(version).toBe(isDecided ? 3 : 1);
      for (const result of await Promise.all(calls)) {
        if (point === "txn-finished") expect(result).toBeInstanceOf(Array);
        else expect(result).toMatchObject({ outcome: isDecided ? "unknown" : "not-applied" });
      }
    },
  );
});

describe("a group commit with locks", () => {
  it("gets a longer lock timeout if it has many keys, so that a reader does not abort it", async () => {
    const { cluster, n1, hooks, transact, commits: commitCount } = await startAt(withLocks);
    const keys = Array.from({ length: 256 }, (_, index) => `k${index}`);
    let attempts = 0;
    let read: Promise<unknown> | undefined;
    hooks.at = async (name) => {
      if (name !== "txn-held") return;
      attempts++;
      read = cluster.get(n1, "k1");
      await cluster.pause(500);
    };
    await transact(keys, appendToAll("."));
    expect([attempts, commitCount(), await read]).toEqual([1, 1, "."]);
  });

  it("keeps its commit record on its lowest key when a transaction with a lower key arrives", async () => {
    const { n3, hooks, append } = await startAt(withLocks);
    const records: string[][] = [];
    let late: Promise<unknown> | undefined;
    hooks.at = async (name) => {
      if (name === "txn-home-held") late ??= append("ac", "2");
      if (name !== "txn-decided") return;
      const { registers } = await n3.replica.inspect({ prefix: "", after: undefined, entriesMax: 10 });
      records.push(...registers.flatMap(({ key, note }) => (note === undefined ? [] : [[key, ...note.keys]])));
    };
    await append("bc", "1");
    await late;
    expect(records).toEqual([
      ["b", "c"],
      ["a", "c"],
    ]);
  });

  it.each(["prepare", "accept"])(
    "does not rely on a secondary lock while the primary key's %s is lost",
    async (phase) => {
      const { cluster, n1, n3, append, texts: readTexts } = await startAt(withLocks);
      await cluster.put(phase === "prepare" ? n1 : n3, "a", "0");
      await cluster.put(n3, "b", "0");
      // Drop only the messages about the primary key, in both directions, so that the coordinator cannot vote on it
      // either.
      cluster.network.filter(({ messages }, from, to) => {
        const kept = messages.filter(
          ({ body }) => !isRepair(body) && !("key" in body && body.key === "a" && [from, to].includes(n3.address)),
        );
        (messages as Message[]).splice(0, messages.length, ...kept);
        return "deliver";
      });
      const appended = append("ab", "1");
      await cluster.pause(10);
      // If this put encounters a lock, it finds the primary key unlocked, and removes the lock.
      await cluster.put(n1, "b", "w");
      cluster.network.filter(undefined);
      expect(await appended).toEqual(["0", "w"]);
      expect(await readTexts("ab")).toEqual(["01", "w1"]);
    },
  );

  it("does not rely on a secondary lock after a lookup has found the primary key absent", async () => {
    let isDelayed = (_message: Message, _to: string) => false;
    const delayed: (() => void)[] = [];
    const transport = (plain: Transport): Transport => ({
      connect: (to) => ({
        protocol: 9,
        localProtocol: 9,
        send: (frame) => {
          const send = (messages: Message[]) => plain.connect(to).send({ ...frame, messages });
          const late = frame.messages.filter((message) => isDelayed(message, to));
          if (late.length > 0) delayed.push(() => send(late));
          send(frame.messages.filter((message) => !late.includes(message)));
        },
      }),
      listen: (receive) => plain.listen(receive),
      close: () => plain.close(),
    });
    const { cluster, n1, n3, append, texts: readTexts } = await startAt({ transport, ...withLocks });
    await cluster.put(n3, "b", "0");
    // The lookup misses the coordinator's store and skips its accept phase, so only its promises can reject the lock.
    isDelayed = ({ body }, to) =>
      isRepair(body) || ("key" in body && body.key === "a" && (body.kind === "accept" || to === n3.address));
    const appended = append("ab", "1");
    await cluster.pause(10);
    await cluster.put(n1, "b", "w");
    isDelayed = () => false;
    for (const send of delayed) send();
    expect(await appended).toEqual(["", "w"]);
    expect(await readTexts("ab")).toEqual(["1", "w1"]);
  });

  it("does not overwrite the commit record of a crashed coordinator on its primary key", async () => {
    const { cluster, n1, n3, hooks, append, texts: readTexts } = await startAt(withLocks);
    const decided = Promise.withResolvers<void>();
    hooks.at = (name) => (name === "txn-decided" ? (decided.resolve(), neverResolve()) : Promise.resolve());
    void errorOf(append("ab", "1"));
    await decided.promise;
    n3.crash();
    hooks.at = () => Promise.resolve();
    await n1.replica.transact(["a", "c"], appendToAll("2"), cluster.now() + 5_000);
    expect(await readTexts("abc")).toEqual(["12", "1", "2"]);
  });

  it("reports an unknown outcome if another node has finished its commit before it times out", async () => {
    const { cluster, n3, hooks, append, texts: readTexts } = await startAt(withLocks);
    hooks.at = async (name) => {
      if (name === "txn-held") cluster.network.filter((_, __, to) => (to === n3.address ? "drop" : "deliver"));
    };
    const outcome = errorOf(append("ab", "1", 8_000));
    await cluster.pause(10);
    cluster.network.filter((_, from, to) => ([from, to].includes(n3.address) ? "drop" : "deliver"));
    // Background recovery removes the commit record meanwhile, so the primary key no longer shows the outcome.
    await cluster.pause(8_000);
    cluster.network.filter(undefined);
    expect(await outcome).toMatchObject({ outcome: "unknown" });
    expect(await readTexts("ab")).toEqual(["1", "1"]);
  });
});
