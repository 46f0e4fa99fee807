import { readFileSync } from "node:fs";
import type { AnyMachine, InstanceHistory } from "@quorate/machine";
import { replay } from "@quorate/testing";
import { beforeAll, expect, it } from "vitest";
import { article, order } from "../../examples/shop/src/shop.ts";
import { recordShopRun } from "./shop-run.ts";

/** A transition, the path of a value in its result, and the wrong value. */
type Bug = readonly [transition: string, path: string, value: unknown];

const bugs: readonly Bug[] = [
  ["supply", "state.priceCents", 999],
  ["supply", "output", 5],
  ["reserve", "send.0.input", { totalCents: 90_000 }],
  ["restock", "state.stock", 0],
  ["place", "send.0.input.count", 1],
  ["place", "send.0.id", "coffee"],
  ["soldOut", "keepResultMs", 1_000],
  ["soldOut", "output", "sorry"],
  ["reserved", "alarms.expire.at", 1],
  ["reserved", "alarms.expire.transition", "soldOut"],
  ["pay", "state.totalCents", 999],
  ["pay", "alarms", {}],
  ["pay", "effects.charge.input.cents", 90_000],
  ["pay", "effects.charge.input.card", "another card"],
  ["pay", "effects.charge.onError", "charged"],
  ["pay", "effects.charge.limit.concurrency", 1_000],
  ["charged", "effects.mail.input.to", "other@example.com"],
  ["declined", "alarms.expire.at", 1],
  ["expire", "send.0.input.count", 20],
  ["expire", "effects.mail.retry", { attempts: 1 }],
];

function withBug(machine: AnyMachine, [name, path, value]: Bug): AnyMachine {
  const transition = machine.transitions[name];
  if (transition === undefined) return machine;
  const apply = (...args: unknown[]): object => {
    const [result, keys] = [Reflect.apply(transition.apply, undefined, args) as object, path.split(".")];
    const parent = keys.slice(0, -1).reduce((part, key) => Reflect.get(part, key) as object, result);
    Reflect.set(parent, keys.at(-1) ?? "", value);
    return result;
  };
  return { ...machine, transitions: { ...machine.transitions, [name]: { ...transition, apply } } } as AnyMachine;
}

/** With `card`, the redacted payments run with that substitute. */
function replayAll(all: readonly InstanceHistory[], bug?: Bug, card?: string) {
  const replays = all.map((history) => {
    const machine = history.machine === "order" ? order : article;
    const inputs = history.entries.flatMap(({ omitted, sequence }) =>
      omitted && card ? [[sequence, { card }] as const] : [],
    );
    return replay(bug ? withBug(machine, bug) : machine, history, { inputs: Object.fromEntries(inputs) });
  });
  const differences = replays.flatMap(({ difference }) => difference ?? []);
  // A rejection would mean that the seeded result is invalid, rather than different.
  expect(JSON.stringify(differences)).not.toContain("rejected");
  return {
    different: [...new Set(differences.map(({ transition }) => transition))],
    unchecked: [...new Set(replays.flatMap(({ unchecked = [] }) => unchecked.map(({ transition }) => transition)))],
  };
}

let histories: readonly InstanceHistory[];
beforeAll(async () => {
  histories = await recordShopRun();
});

it("checks every step of the unchanged shop, given a substitute for the card", () => {
  expect(replayAll(histories, undefined, "0")).toEqual({ different: [], unchecked: [] });
});

it.each(bugs)("reports that %s returns another %s", (...bug) => {
  const [transition] = bug;
  expect(replayAll(histories, bug, "0").different).toEqual([transition]);
  expect(replayAll(histories, bug)).toEqual({
    different: transition === "pay" ? [] : [transition],
    unchecked: ["pay"],
  });
});

it("replays histories without digests, and lists their transitions as unchecked", () => {
  const released = JSON.parse(
    readFileSync(new URL("shop-run-without-digests.json", import.meta.url), "utf8"),
  ) as InstanceHistory[];
  expect(replayAll(released, undefined, "0")).toMatchObject({ different: [], unchecked: { length: 10 } });
  expect(replayAll(released, bugs[0]).different).toEqual(["supply"]);
});
