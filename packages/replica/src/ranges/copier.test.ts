import { expect, it } from "vitest";
import { defaultReplicaLimits } from "../default-limits.ts";
import { startLists } from "../list-snapshots/lists.test-support.ts";
import { recordWatch } from "../watch/watching.test-support.ts";

const { roundMs } = defaultReplicaLimits;

/** Resolves when c, which has missed an overwrite of every key, waits for the response to its first fetch from b. */
async function startFetching() {
  const lists = await startLists("abc", { limits: defaultReplicaLimits });
  const { script, c, fill, pause, until } = lists;
  await fill(10, "old");
  await pause(100);
  c.crash();
  await fill(10, "v".repeat(20_000));
  await c.restart();
  script.sent.length = 0;
  const isFetching = () => script.sent.some(({ way, body }) => way === "cb" && body.kind === "fetch");
  script.holds = ({ way }) => way === "bc" && isFetching();
  await until("c fetches from b", isFetching);
  return lists;
}

it("R54: a fetch from a store that dies holds up a watch of its keys for two round timeouts", async () => {
  const { b, c, now, until } = await startFetching();
  b.crash();
  const [startedAtMs, { eventLog, state }] = [now(), recordWatch(c, "k")];
  await until("the watch has all values", () => eventLog.includes("synced"));
  expect(state.size).toBe(10);
  expect(now() - startedAtMs).toBeLessThan(3 * roundMs);
});

it("R54: repair runs no rounds while a response may be holding up the link", async () => {
  const { script, c, pause, until } = await startFetching();
  await pause(5 * roundMs);
  script.holds = () => false;
  script.release();
  await until("c has caught up", () =>
    c.replica.status().standings.some((each) => each.node === "c" && !each.isBehind),
  );
  expect(script.sent.filter(({ body }) => body.kind === "prepare" && body.key.startsWith("k"))).toEqual([]);
});

it("R54: repair begins with the last key of a range, where a list on another node arrives last", async () => {
  const { script } = await startFetching();
  const [first] = script.sent.flatMap(({ body }) => (body.kind === "fetch" ? body.keys : []));
  expect(first).toBe("k/0009");
});

it("R54: repair does not fetch a key whose value has arrived since the comparison", async () => {
  const { script, a, c, put, until } = await startFetching();
  await put(a, "k/0000", "newer");
  script.holds = () => false;
  script.release();
  await until("c has caught up", () =>
    c.replica.status().standings.some((each) => each.node === "c" && !each.isBehind),
  );
  const fetched = new Set(script.sent.flatMap(({ body }) => (body.kind === "fetch" ? body.keys : [])));
  expect([fetched.size, fetched.has("k/0000")]).toEqual([9, false]);
});
