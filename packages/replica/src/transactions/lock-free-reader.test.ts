// @isolated: replaces globals
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Failpoint } from "../api/ports.ts";
import type { Contents, Resolution } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { Proposer } from "../proposer/proposer.ts";
import { Reader } from "../proposer/reader.ts";
import { Tickets } from "../peers/tickets.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

/** Starts three nodes on which the keys a, b and c are "0". Groups and reads run on `n3`. */
async function start(options: Parameters<typeof startVirtualCluster>[2] = {}) {
  const hooks: { at: Failpoint } = { at: () => Promise.resolve() };
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, { ...options, failpoint: (name) => hooks.at(name) });
  onTestFinished(() => cluster.close());
  onTestFinished(() => void vi.restoreAllMocks());
  const [n1, , n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  for (const key of "abc") await cluster.put(n3, key, "0");
  const deadline = () => cluster.now() + 5_000;
  const write = (keys: string, text: string) => n3.replica.transact(keys.split(""), writeAll(text), deadline());
  const contentsOf = (keys: string, isWanted?: (contents: Contents) => boolean) =>
    n3.replica.internal.readWithoutLocks(keys.split(""), deadline(), isWanted);
  const read = (...args: Parameters<typeof contentsOf>) =>
    contentsOf(...args).then((found) => found && joinTexts(found));
  /** Runs a task once, while the next group is paused at a failpoint. */
  const runAtFailpoint = <Result>(failpoint: string, task: () => Promise<Result>) =>
    new Promise<Result>((resolve) => {
      hooks.at = async (name) => {
        if (name !== failpoint) return;
        hooks.at = () => Promise.resolve();
        const running = task();
        resolve(running);
        await running;
      };
    });
  return { cluster, n1, n3, deadline, write, contentsOf, read, runAtFailpoint };
}

function writeAll(text: string): (contents: Contents) => Resolution<undefined> {
  return (contents) => ({
    writes: new Map([...contents.keys()].map((key) => [key, encodeText(text)])),
    output: undefined,
  });
}

function joinTexts(contents: Contents): string {
  return [...contents.values()].map((current) => (current === undefined ? "-" : decodeText(current.payload))).join("");
}

describe("an atomic read of several keys without locks", () => {
  it("runs no transaction step, and tolerates one absent key", async () => {
    const { read } = await start();
    const steps = vi.spyOn(Proposer.prototype, "runStep");
    expect(await Promise.all([read("abc"), read("abx"), read("axy")])).toEqual(["000", "00-", undefined]);
    expect(steps).not.toHaveBeenCalled();
  });

  it("reads keys only once if this node wrote them last", async () => {
    const { read } = await start();
    const reads = vi.spyOn(Reader.prototype, "read");
    expect(await read("ab")).toBe("00");
    expect(reads).toHaveBeenCalledTimes(2);
  });

  it("does not read keys again that another node has reserved", async () => {
    const { cluster, n1, read } = await start();
    await cluster.put(n1, "a", "1");
    const reads = vi.spyOn(Reader.prototype, "read");
    vi.spyOn(Tickets.prototype, "isBlocked").mockImplementation(() => reads.mock.calls.length > 0);
    expect(await read("ab")).toBeUndefined();
    expect(reads).toHaveBeenCalledTimes(2);
  });

  it("leaves keys that are already reserved to a transaction, which needs only one turn", async () => {
    const { read } = await start();
    const reads = vi.spyOn(Reader.prototype, "read");
    vi.spyOn(Tickets.prototype, "isBlocked").mockReturnValue(true);
    expect(await read("ab")).toBeUndefined();
    expect(reads).not.toHaveBeenCalled();
  });

  it("leaves keys on which the stores differ to a transaction, instead of running a round for each", async () => {
    const { cluster, n1, n3, read } = await start();
    cluster.network.filter((_, __, to) => (to === n3.address ? "drop" : "deliver"));
    await cluster.put(n1, "a", "1");
    cluster.node("n2").crash();
    cluster.network.filter(undefined);
    expect(await read("ab")).toBeUndefined();
    expect(await read("a")).toBe("1");
  });

  it("sends no message if isWanted rejects the local copies", async () => {
    const { read } = await start();
    const reads = vi.spyOn(Reader.prototype, "read");
    expect(await read("ab", (contents) => joinTexts(contents) !== "00")).toBeUndefined();
    expect(reads).not.toHaveBeenCalled();
  });

  it("returns the result of a running group commit, with the stored revisions, without sending a message", async () => {
    const { n1, deadline, write, contentsOf } = await start();
    const reads = vi.spyOn(Reader.prototype, "read");
    const [, found] = await Promise.all([write("ab", "1"), contentsOf("ab")]);
    expect(reads).not.toHaveBeenCalled();
    for (const key of "ab") expect(found?.get(key)).toEqual(await n1.replica.read(key, deadline()));
  });

  it("sees a write that overtook a transaction whose commit was already sent", async () => {
    const { cluster, n1, write, contentsOf, runAtFailpoint } = await start();
    let reading: ReturnType<typeof contentsOf> | undefined;
    const paused = runAtFailpoint("txn-decided", async () => {
      await cluster.put(n1, "b", "2");
      // The put's reservation may remain for a moment, and would leave the read to a transaction.
      vi.spyOn(Tickets.prototype, "isBlocked").mockReturnValue(false);
      reading = contentsOf("ab");
    });
    await Promise.all([write("ab", "1"), paused]);
    expect(joinTexts((await reading)!)).toBe("12");
  });

  it.each([true, false])(
    "reads the old values of a slow transaction's keys, without aborting it (with locks: %s)",
    async (alwaysLocks) => {
      const { n3, deadline, read } = await start({ limits: { alwaysLocks } });
      let runs = 0;
      const slowTransform = async (contents: Contents) => {
        runs++;
        return { ...writeAll("1")(contents), output: await read("abc") };
      };
      expect(await n3.replica.transact(["a", "b"], slowTransform, deadline())).toBe("000");
      expect(runs).toBe(1);
    },
  );

  it("does not read the old values of keys that a committed transaction still has locked", async () => {
    const { write, read, runAtFailpoint } = await start({ limits: { alwaysLocks: true } });
    const [found] = await Promise.all([runAtFailpoint("txn-decided", () => read("b")), write("ab", "1")]);
    expect(found).toBe("1");
  });

  it("gives up if a transaction commits between the reads of two keys", async () => {
    const { n1, deadline, write, read } = await start();
    await write("ab", "1");
    expect(await read("ab")).toBe("11");
    const spy = vi.spyOn(Reader.prototype, "read");
    const readFromN1 = (...[key]: Parameters<Reader["read"]>) => n1.replica.read(key, deadline());
    let first: ReturnType<Reader["read"]> | undefined;
    spy.mockImplementationOnce((...args) => (first = Promise.resolve().then(() => readFromN1(...args))));
    spy.mockImplementationOnce(async (...args) => {
      await first;
      await n1.replica.transact(["a", "b"], writeAll("2"), deadline());
      return await readFromN1(...args);
    });
    expect(await read("ab")).toBeUndefined();
    expect(await read("ab")).toBe("22");
  });
});

describe("a read-only transaction with prefersLatest", () => {
  it("sees the values of the last writer in the same group commit", async () => {
    const { n3, deadline, write } = await start();
    const runReadOnly = (prefersLatest: boolean) =>
      n3.replica.transact(
        ["a", "b"],
        (contents) => ({ writes: new Map(), output: joinTexts(contents), prefersLatest }),
        deadline(),
      );
    const [latest, inOrder] = await Promise.all([
      runReadOnly(true),
      runReadOnly(false),
      write("ab", "1"),
      write("bc", "2"),
    ]);
    expect([latest, inOrder]).toEqual(["12", "00"]);
  });
});
