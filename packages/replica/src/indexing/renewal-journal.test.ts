import { expect, it } from "vitest";
import { countdownKeyOf, decodeCountdown } from "./countdown.ts";
import { RenewalJournal } from "./renewal-journal.ts";

const bytesMax = 4_096 * 800;

/** Writes batches of renewals until one empties the journal. Returns what was stored before and by that batch. */
function fillJournal(keysOf: (batch: number) => readonly string[]) {
  const journal = new RenewalJournal();
  const records = new Map<string, string | undefined>();
  const orders = new Map<string, number>();
  let [batches, bytes] = [0, 0];
  for (; records.size === 0 && batches < 2_000; batches++) {
    const countdown = { order: batches, renewal: `${batches}`, placeholder: [0, "+"] } as const;
    const renewals = new Map(keysOf(batches).map((key) => [key, countdown]));
    for (const key of renewals.keys()) orders.set(countdownKeyOf(key), batches);
    for (const [, record] of journal.write(renewals, records, bytesMax)) bytes += record?.length ?? 0;
    journal.onDurable(renewals);
  }
  const moved = new Map([...records].map(([name, record]) => [name, decodeCountdown(record)?.order]));
  return { batches, bytes, orders, moved };
}

function newKeys(batch: number, length: number): readonly string[] {
  return Array.from({ length: 64 }, (_, at) => `${batch}/${at}`.padEnd(length, "k"));
}

it.each([
  ["1,024 records", () => ["a"], 1_025],
  ["4,096 registers", (batch: number) => newKeys(batch, 8), 66],
  ["its size, with the longest keys", (batch: number) => newKeys(batch, 1_024), 50],
])("R47: moves every last renewal to its record beyond %s", (_, keysOf, expectedBatches) => {
  const { batches, bytes, orders, moved } = fillJournal(keysOf);
  expect(batches).toBe(expectedBatches);
  expect(bytes).toBeLessThanOrEqual(bytesMax);
  expect(moved).toEqual(orders);
});
