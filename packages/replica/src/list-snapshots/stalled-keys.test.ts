import { expect, it } from "vitest";
import { compareKeys } from "../encoding/keys.ts";
import { type Lists, compared, isAcceptOf, startLists } from "./lists.test-support.ts";

/** Starts a cluster in which b has missed the last write of each key, and is the only peer that answers a. */
async function startLagging(): Promise<Lists> {
  const lists = await startLists();
  const { script, fill } = lists;
  await fill(200, "old");
  script.drops = (sent) => (isAcceptOf(sent) && sent.way === "ab") || sent.body.kind === "compare";
  await fill(200, "new");
  script.drops = ({ way, body }) => way.includes("c") || body.kind === "compare";
  script.oneWayMs = () => 10;
  script.sent.length = 0;
  return lists;
}

it("a lagging store is asked for its ballots, but not for its values (L2, R54)", async () => {
  const { script, a, list } = await startLagging();
  expect(new Set((await list(a, { entriesMax: 1_000 })).map((text) => text.slice(5)))).toEqual(new Set(["new"]));
  const sizes = script.sent.flatMap(({ way, body }) => (way === "ba" && body.kind === "observed" ? [body.value] : []));
  expect(sizes.filter((value) => value?.length === 0).length).toBeGreaterThanOrEqual(200);
});

it("a comparison rewrites nothing while no request waits for it (L2, R54)", async () => {
  const { script, a, part, list, pause, now } = await startLagging();
  const query = { from: "k/", end: "k0", entriesMax: 100, bytesMax: 1e6, before: undefined };
  const waiting = await a.replica.snapshot(query, now() + 160);
  await pause(100);
  script.sent.length = 0;
  await pause(1_000);
  expect([waiting.entries, script.sent.filter((sent) => isAcceptOf(sent))]).toEqual([[], []]);
  expect(await list(a, {}, await part(a, {}, waiting))).toHaveLength(200);
});

it("a long scan survives a page that takes longer than the round timeout (L1)", async () => {
  const { script, a, list, fill, until, pause } = await startLists("abc", {
    limits: { roundMs: 200, pageEntriesMax: 10 },
  });
  await fill(300, "1");
  script.oneWayMs = () => 10;
  script.sent.length = 0;
  const cursors = () => script.sent.flatMap(({ body }) => (body.kind === "scan" ? [body.after] : []));
  const listing = list(a, compared);
  await until("most keys are scanned", () => cursors().length > 25);
  script.drops = ({ body }) => body.kind === "scanned";
  await pause(300);
  script.drops = () => false;
  expect(await listing).toHaveLength(300);
  expect(cursors()).toEqual(cursors().toSorted((one = "", other = "") => compareKeys(one, other)));
});
