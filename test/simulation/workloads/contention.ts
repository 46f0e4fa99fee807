import type { Transaction } from "@quorate/client";
import type { ClientProcess, Context } from "../context.ts";
import type { Distance } from "../dimensions.ts";

const timeoutMs = 30_000;
const callers = 12;
const accounts = Array.from({ length: 10 }, (_, index) => `contended/${index}`);
/** The duration in round trips. On the slowest network it exceeds the timeout, so that a starved transaction fails. */
const roundTrips = 120;
/** Bounds the cost of a seed in which a quorum of the nodes is close together. */
const transactionsMax = 240;

/**
 * Transfers between accounts from all nodes at once, while there are no faults. Checks that no transaction fails.
 * Each of the `processes` is connected to one voter.
 */
export async function checkContention(
  { simulation, count }: Context,
  { roundTripMs }: Distance,
  processes: readonly ClientProcess[],
): Promise<void> {
  const { time, watch } = simulation;
  const stream = simulation.stream.fork("contention workload");
  const untilMs = time.nowMs + roundTrips * roundTripMs;
  let left = transactionsMax;
  const runTransfers = async ({ client, name }: ClientProcess): Promise<void> => {
    for (let startedAtMs = time.nowMs; startedAtMs < untilMs && left-- > 0; startedAtMs = time.nowMs) {
      const [from = "", to = ""] = stream.shuffled(accounts);
      try {
        await client.transaction((tx) => Promise.all([add(tx, from, -1), add(tx, to, 1)]), { timeoutMs });
        count("contended transaction");
      } catch (error) {
        const detail = `${name} failed after ${time.nowMs - startedAtMs} ms with ${roundTripMs} ms round trips: ${String(error)}`;
        return watch.reportViolation("without faults, no contended transaction fails", "R23, liveness", detail);
      }
    }
  };
  await Promise.all(
    Array.from({ length: callers }, (_, index) => {
      const process = processes.at(index % processes.length)!;
      return process.spawn(() => runTransfers(process));
    }),
  );
}

async function add(tx: Transaction, key: string, amount: number): Promise<void> {
  const entry = await tx.get(key);
  await tx.put(key, String(amount + (entry === undefined ? 0 : Number(Buffer.from(entry.value).toString()))));
}
