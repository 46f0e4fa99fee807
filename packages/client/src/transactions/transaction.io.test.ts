import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { NodeRejection } from "../fake-node.test-support.ts";
import { connectTo, startFakeNodes } from "../harness.test-support.ts";
import { status } from "../status.ts";

beforeEach(useEventLoopClock);

interface Request {
  readonly compare: readonly unknown[];
  readonly success: readonly unknown[];
  readonly retry?: { readonly id: string; readonly ageMs: number };
}

describe("a transaction function", () => {
  it("releases the keys that a node reserved for it if it ends without a commit", async () => {
    const [node] = await startFakeNodes(1);
    const validations: Request[] = [];
    node.on["Txn"] = (request: Request) => {
      if (request.compare.length > 0) validations.push(request);
      const entry = { kind: "get", value: Buffer.from("v"), revision: `r${validations.length}`, version: 1 };
      return { succeeded: request.compare.length === 0, results: [entry] };
    };
    await connectTo([node]).transaction(async (transaction) => {
      await transaction.get("a");
      if (validations.length < 2) await transaction.put("a", "w");
    });
    await eventually(() => expect(validations).toHaveLength(3));
    const [, reserving, releasing] = validations;
    expect(reserving?.retry?.id).toEqual(expect.any(String));
    expect(releasing).toMatchObject({ retry: { id: reserving?.retry?.id }, success: [], failure: [] });
  });

  it("reports its current age when a rejected commit is sent again", async () => {
    const [node] = await startFakeNodes(1);
    const agesMs: number[] = [];
    node.on["Txn"] = ({ compare, retry }: Request) => {
      if (retry && agesMs.push(retry.ageMs) === 1)
        throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
      const entry = { kind: "get", value: Buffer.from("v"), revision: "r", version: 1 };
      return { succeeded: compare.length === 0 || agesMs.length > 0, results: [entry] };
    };
    await connectTo([node]).transaction((transaction) => transaction.get("a").then(() => transaction.put("a", "w")));
    expect(agesMs[1]).toBeGreaterThan(agesMs.at(0)!);
  });

  it("runs again if it throws after a single read that has become stale (R23)", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Txn"] = ({ compare }: Request) => {
      const version = Math.min(node.callCount("Txn"), 2);
      const entry = { kind: "get", value: Buffer.from("v"), revision: `r${version}`, version };
      return { succeeded: compare.length === 0, results: [entry] };
    };
    let runs = 0;
    const result = connectTo([node]).transaction(async (transaction) => {
      await transaction.get("a");
      if (++runs === 1) throw new Error("rejected on a stale value");
      return runs;
    });
    await expect(result).resolves.toBe(2);
  });
});
