import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { connectTo, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

interface Request {
  readonly compare: readonly unknown[];
  readonly success: readonly unknown[];
  readonly retry?: { readonly id: string };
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
