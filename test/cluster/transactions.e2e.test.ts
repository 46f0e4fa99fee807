import { type Client, QuorateError, connect } from "@quorate/client";
import { machineFiles } from "@quorate/demo";
import { type Cluster, quorate } from "@quorate/harness";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { shareCluster } from "./support/shared-cluster.ts";

const NODES = ["n1", "n2", "n3"];
const FLAGS = machineFiles.flatMap((file) => ["--machines", file]);
const CLIENTS_OF_NODE = 2;
const ACCOUNTS = Array.from({ length: 12 }, (_, index) => `account/${index}`);
const EACH = 100;
const TRANSFERS = 40;

const parseAmount = (value: Uint8Array | undefined): number => Number(new TextDecoder().decode(value));

/**
 * A client that transfers money between accounts sequentially, and counts its transfers in its own machine instance.
 */
class TransferClient {
  readonly name: string;
  readonly client: Client;
  moved = 0;
  unknown = 0;
  readonly failures: string[] = [];
  isOver = false;
  readonly done: Promise<void>;

  constructor(cluster: Cluster, node: string, index: number) {
    this.name = `${node}-${index}`;
    this.client = connect({ endpoints: cluster.endpoints(node), timeoutMs: hangMs });
    this.done = this.#runTransfers(index);
  }

  async #runTransfers(seed: number): Promise<void> {
    for (let sequence = 1; !this.isOver; sequence++) {
      const from = ACCOUNTS[(seed + sequence) % ACCOUNTS.length] ?? "";
      const to = ACCOUNTS[(seed + sequence * 3 + 1) % ACCOUNTS.length] ?? "";
      if (from === to) continue;
      try {
        await this.#transfer(from, to, 1 + (sequence % 7), sequence);
        this.moved++;
      } catch (error) {
        const outcome = error instanceof QuorateError ? error.outcome : "none";
        if (outcome === "unknown") this.unknown++;
        // A not-applied outcome is expected: the transaction lost every conflict, or its node was down.
        else if (outcome !== "not-applied") this.failures.push(String(error));
      }
    }
  }

  #transfer(from: string, to: string, amount: number, sequence: number): Promise<void> {
    return this.client.transaction(async (tx) => {
      const [giver, taker] = await Promise.all([tx.get(from), tx.get(to)]);
      const moved = Math.min(amount, parseAmount(giver?.value));
      await tx.put(from, `${parseAmount(giver?.value) - moved}`);
      await tx.put(to, `${parseAmount(taker?.value) + moved}`);
      await tx.machine("counter", this.name).execute("increment", { client: this.name, sequence });
    });
  }
}

/** Reads the sum of all accounts in one transaction. */
async function readTotal(client: Client): Promise<number> {
  const { results } = await client.txn({ then: ACCOUNTS.map((key) => ({ get: { key } })) });
  return results.reduce((sum, { value }) => sum + parseAmount(value), 0);
}

const getCluster = shareCluster({ names: NODES, flags: FLAGS });

describe("transactions on a three-node cluster", () => {
  it("behave the same through the CLI and HTTP", async () => {
    const cluster = getCluster();
    const input = JSON.stringify({
      compare: [{ key: "a", absent: true }],
      then: [
        { put: { key: "a", value: "1" } },
        { put: { key: "b", value: "2" } },
        { execute: { machine: "icbm", id: "1", transition: "sign", input: { general: "Lee" } } },
      ],
      else: [{ get: { key: "a" } }, { get: { key: "b" } }],
    });
    const endpoints = ["--endpoints", cluster.node("n2").info.grpcUrl];
    const first = await quorate(["txn", "-", ...endpoints], { input });
    expect(first).toMatchObject({ code: 0, stderr: "" });
    expect(JSON.parse(first.stdout)).toMatchObject({
      succeeded: true,
      results: [{ created: true }, { created: true }, {}],
    });
    const response = await fetch(`${cluster.node("n3").info.httpUrl}/v1/txn`, { method: "POST", body: input });
    const again = (await response.json()) as { readonly results: readonly object[] };
    expect(again).toMatchObject({
      succeeded: false,
      results: [
        { key: "a", value: "1" },
        { key: "b", value: "2" },
      ],
    });
    // A get in a transaction returns the same fields as a plain get.
    const { stdout } = await quorate(["get", "b", "-w", "json", ...endpoints]);
    expect(JSON.parse(stdout)).toMatchObject(again.results[1] ?? {});
    const text = String.raw`version("a") = "1"` + "\n\nput a 2\ndel b\nget a\n\n";
    const third = await quorate(["txn", ...endpoints], { input: text });
    expect(third).toMatchObject({ code: 0, stdout: "SUCCESS\n\nOK\n\n1\n\na\n2\n" });
  });

  it("preserve the total of concurrent transfers at all times while one node is killed", async () => {
    const cluster = getCluster();
    const teller = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    await teller.txn({ then: ACCOUNTS.map((key) => ({ put: { key, value: `${EACH}` } })) });
    const clerks = NODES.flatMap((node) =>
      Array.from({ length: CLIENTS_OF_NODE }, (_, index) => new TransferClient(cluster, node, index)),
    );
    const moved = (): number => clerks.reduce((sum, clerk) => sum + clerk.moved, 0);
    const totals = new Set<number>();
    const waitForTransfers = (count: number): Promise<unknown> =>
      eventually(`${count} transfers`, async () => {
        totals.add(await readTotal(teller));
        return moved() >= count ? true : undefined;
      });
    await waitForTransfers(TRANSFERS);
    await cluster.node("n3").kill();
    await waitForTransfers(moved() + TRANSFERS);
    for (const clerk of clerks) clerk.isOver = true;
    await withTimeout("the clerks to end", hangMs, Promise.all(clerks.map(({ done }) => done)));
    totals.add(await readTotal(teller));
    expect([...totals]).toEqual([EACH * ACCOUNTS.length]);
    expect(clerks.flatMap(({ failures }) => failures)).toEqual([]);
    for (const { name, moved, unknown, client } of clerks) {
      const { state } = await teller.machine("counter", name).get();
      const { value, doubled } = state as { readonly value: number; readonly doubled: number };
      expect(doubled).toBe(0);
      expect(value).toBeGreaterThanOrEqual(moved);
      expect(value).toBeLessThanOrEqual(moved + unknown);
      client.close();
    }
    teller.close();
  });
});
