import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Change, type Current, PendingDecision } from "../api/change.ts";
import { append } from "../proposer/proposer.test-support.ts";
import { decodeText } from "../encoding/text.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster;
/** The calls of the changes, in order. Each records the content it saw, or "ahead" for a placeholder. */
let calls: string[];

beforeEach(async () => {
  calls = [];
  cluster = await startVirtualCluster(["a", "b", "c"], 11);
});
afterEach(() => cluster.close());

const describeContent = (current: Current | undefined): string => {
  if (current instanceof PendingDecision) return "ahead";
  return current === undefined ? "" : decodeText(current.payload);
};

/** Appends a letter like a slow worker process, which takes `tookMs` for each new content. */
function slowAppend(letter: string, tookMs = 20): Change<string> {
  const decide = append(letter);
  let made: { readonly before: string; readonly decision: ReturnType<typeof decide> } | undefined;
  return (current) => {
    const before = describeContent(current);
    calls.push(`${letter} on ${before}`);
    if (made?.before === before) return made.decision;
    const copy = current && { payload: current.payload, revision: current.revision, version: current.version };
    const ready = new Promise<void>((resolve) => {
      const end = cluster.now() + tookMs;
      void cluster
        .until("the computation time has elapsed", () => cluster.now() >= end)
        .then(() => {
          made = { before, decision: decide(copy) };
          resolve();
        });
    });
    return new PendingDecision(ready);
  };
}

describe("a change that computes its result asynchronously", () => {
  it("is applied in order once it is ready, and the changes behind it are called in advance", async () => {
    const [a] = cluster.nodes;
    if (a === undefined) throw new Error("no node");
    const answers = await Promise.all(["x", "y", "z"].map((letter) => cluster.change(a, "k", slowAppend(letter))));
    expect(answers.map(({ output, version }) => [output, version])).toEqual([
      ["x", 1],
      ["xy", 2],
      ["xyz", 3],
    ]);
    expect(calls.slice(0, 4)).toEqual(["x on ", "y on ahead", "z on ahead", "x on "]);
  });

  it("runs speculatively on the value of the round in flight", async () => {
    const [a] = cluster.nodes;
    if (a === undefined) throw new Error("no node");
    const decide = slowAppend("x");
    const pendingAtCalls: number[] = [];
    const changeLater = (letter: string): Promise<unknown> => {
      const change = slowAppend(letter);
      return cluster.change(a, "k", (current) => {
        pendingAtCalls.push(a.replica.status().pendingOperations);
        return change(current);
      });
    };
    let others: Promise<unknown> | undefined;
    const first = cluster.change(a, "k", (current) => {
      const decision = decide(current);
      if (!(decision instanceof PendingDecision)) {
        // The accepts are sent in this same tick.
        others ??= Promise.resolve().then(() => Promise.all(["y", "z"].map(changeLater)));
      }
      return decision;
    });
    await expect(first).resolves.toMatchObject({ output: "x" });
    await expect(others).resolves.toMatchObject([{ output: "xy" }, { output: "xyz" }]);
    expect(calls.slice(0, 4)).toEqual(["x on ", "x on ", "y on x", "z on ahead"]);
    expect(pendingAtCalls.slice(0, 3), "x is pending during the first two calls").toEqual([3, 3, 2]);
  });

  it("blocks only its own key", async () => {
    const [a] = cluster.nodes;
    if (a === undefined) throw new Error("no node");
    const slow = cluster.change(a, "slow", slowAppend("x", 2_000));
    const began = cluster.now();
    await cluster.put(a, "other", "value");
    expect(cluster.now() - began).toBeLessThan(1_000);
    await expect(slow).resolves.toMatchObject({ output: "x" });
  });

  it("is recomputed after a conflict with another node, and applied exactly once", async () => {
    const letters = ["p", "q", "r", "s", "t", "u"];
    const changes = letters.map((letter, index) => {
      const node = cluster.nodes[index % 3];
      if (node === undefined) throw new Error("no node");
      return cluster.change(node, "k", slowAppend(letter, 5 * (index + 1)), 30_000);
    });
    const answers = await Promise.all(changes);
    const [first] = cluster.nodes;
    const text = first && (await cluster.get(first, "k"));
    expect((text ?? "").split("").toSorted()).toEqual(letters);
    // Each change saw the letters before its own, and none after it.
    for (const { output, version } of answers) expect(text?.slice(0, version)).toBe(output);
  });

  it("fails as not applied at its deadline, and does not block later changes", async () => {
    const [a] = cluster.nodes;
    if (a === undefined) throw new Error("no node");
    const never = cluster.change(a, "k", slowAppend("x", 3_000), 100);
    await expect(never).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    await expect(cluster.change(a, "k", append("y"), 10_000)).resolves.toMatchObject({ output: "y" });
  });

  it("is applied after a long wait, even if its round's promise was garbage-collected meanwhile", async () => {
    const [a] = cluster.nodes;
    if (a === undefined) throw new Error("no node");
    const applied = cluster.change(a, "k", slowAppend("x", 60_000), 120_000);
    await cluster.pause(59_000);
    const sent: string[] = [];
    cluster.network.filter(({ messages }) => {
      for (const { body } of messages) if ("key" in body && body.key === "k") sent.push(body.kind);
      return "deliver";
    });
    await expect(applied).resolves.toMatchObject({ output: "x" });
    expect(sent[0]).toBe("prepare");
  });
});
