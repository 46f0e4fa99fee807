import { expect, it } from "vitest";
import { type Sent, isAcceptOf, startLists } from "../list-snapshots/lists.test-support.ts";
import { isStoredOn } from "./repair.test-support.ts";

it.each([
  { isChosen: true, needsRound: false },
  { isChosen: false, needsRound: true },
])("M13: a copy passes a lost promise only if the other voters have chosen it: %j", async (each) => {
  const { script, a, c, put, pause, until } = await startLists();
  await put(c, "before", "v");
  // Repair on b would choose the value.
  const isRepairOfB = ({ way, body }: Sent) => way.startsWith("b") && ["compare", "fetch"].includes(body.kind);
  script.drops = (sent) => isRepairOfB(sent) || (isAcceptOf(sent, "k") && (sent.way === "ac" || !each.isChosen));
  void put(a, "k", "v").catch(() => {});
  await until("a has accepted the value", () => isStoredOn(a, "k"));
  await pause(10);
  // Restarting a ends its retries, which would rewrite the key.
  await Promise.all([a.restart(), c.restart()]);
  script.drops = isRepairOfB;
  script.sent.length = 0;

  await until("the repair of the key", () => isStoredOn(c, "k"));

  expect(script.sent.some(({ way, body }) => way === "ca" && body.kind === "prepare" && body.key === "k")).toBe(
    each.needsRound,
  );
});
