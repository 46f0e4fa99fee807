import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it } from "vitest";
import { NodeRejection } from "./fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "./harness.test-support.ts";

beforeEach(useEventLoopClock);

describe("listing keys", () => {
  it("fetches pages lazily, and stops at the limit or when iteration ends", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const names = Array.from({ length: 8 }, (_, index) => `k${index}`);
    for (const name of [...names, "other"]) await client.put(name, name);
    const found = await Array.fromAsync(client.list({ prefix: "k" }));
    expect(found.map(({ key, value }) => [key, new TextDecoder().decode(value)])).toEqual(
      names.map((name) => [name, name]),
    );
    expect(node.callCount("List")).toBe(3);
    expect(await Array.fromAsync(client.listKeys({ after: "k5", limit: 2 }))).toEqual(["k6", "k7"]);
    expect(node.callCount("List")).toBe(4);
    for await (const key of client.listKeys()) if (key === "k1") break;
    expect(node.callCount("List")).toBe(5);
  });

  it("gives each value its own ArrayBuffer, which can be viewed as a typed array or transferred", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const numbers = [0.5, 1.5, 2.5];
    for (const [index, number] of numbers.entries()) {
      await client.put(`k${index}`, new Uint8Array(Float64Array.of(number).buffer));
    }
    const values = (await Array.fromAsync(client.list())).map(({ value }) => value);
    expect(values.map(({ buffer }) => [...new Float64Array(buffer)])).toEqual(numbers.map((number) => [number]));
    structuredClone(values[0], { transfer: [values[0]?.buffer as ArrayBuffer] });
    expect(values.map(({ length }) => length)).toEqual([0, 8, 8]);
  });

  it("gives up a snapshot that is lost again and again", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    node.on["List"] = () => {
      throw new NodeRejection(status.ABORTED, "RANGE_CHANGED", "not-applied");
    };
    expect(await rejectionOf(client.list({ snapshot: true }).next())).toMatchObject({ reason: "RANGE_CHANGED" });
    expect(await rejectionOf(client.list({ snapshot: true, limit: 3 }).next())).toMatchObject({
      reason: "INVALID_ARGUMENT",
    });
  });

  it("reports progress, and restarts a lost snapshot only before its first entry", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const entry = { key: "k", value: Buffer.of(1), revision: "r", version: 1 };
    const pages = [
      { entries: [], next: "wait", compared: 7 },
      undefined,
      { entries: [entry], next: "open" },
      undefined,
    ];
    const [asked, seen]: [string[], unknown[]] = [[], []];
    node.on["List"] = ({ after }: { after: string }) => {
      const page = pages[asked.push(after) - 1];
      if (page === undefined) throw new NodeRejection(status.ABORTED, "RANGE_CHANGED", "not-applied");
      return { mark: "", ...page };
    };
    const keys = client.listKeys({ onProgress: (compared) => seen.push(compared) });
    seen.push((await keys.next()).value);
    expect(await rejectionOf(keys.next())).toMatchObject({ reason: "RANGE_CHANGED" });
    expect([asked, seen]).toEqual([
      ["", "wait", "", "open"],
      [7, "k"],
    ]);
  });

  it.each(["leaves", "finishes"])("releases a snapshot that it %s before the loop ends", async (how) => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const next = "k~0.1.2~01234567";
    const released: string[] = [];
    node.on["List"] = ({ after, release = false }: { after: string; release?: boolean }) => {
      if (release) released.push(after);
      const entries = [{ key: "k", value: Buffer.of(1), revision: "r", version: 1 }];
      return { entries, next: after === "" ? next : "", mark: "" };
    };
    for await (const _ of client.listKeys()) if (how === "leaves") break;
    expect([released, node.callCount("List")]).toEqual([[next], how === "leaves" ? 2 : 3]);
  });

  it("passes the option snapshot on", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const asked: string[] = [];
    node.on["List"] = ({ snapshot = false, noSnapshot = false }: { snapshot?: boolean; noSnapshot?: boolean }) => {
      asked.push(`${snapshot} ${noSnapshot}`);
      return { entries: [], next: "", mark: "" };
    };
    for (const snapshot of [undefined, true, false]) await client.listKeys({ snapshot }).next();
    expect(asked).toEqual(["false false", "true false", "false true"]);
  });

  it("returns entries in the order of the requested keys when they are read with snapshot()", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("b", "2");
    const found = await client.snapshot(["none", "b"]);
    expect(found).toEqual([undefined, { value: new TextEncoder().encode("2"), revision: "r-b", version: 1 }]);
    expect(await client.snapshot([])).toEqual([]);
    expect(await rejectionOf(client.snapshot("b" as never))).toMatchObject({ reason: "INVALID_ARGUMENT" });
  });

  it("rejects a misspelled option or a negative limit before sending a request", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    expect(await rejectionOf(client.list({ prefxi: "k" } as object).next())).toMatchObject({
      reason: "INVALID_ARGUMENT",
    });
    expect(await rejectionOf(client.list({ limit: -1 }).next())).toMatchObject({ reason: "INVALID_ARGUMENT" });
    expect(node.calls).toEqual([]);
  });
});
