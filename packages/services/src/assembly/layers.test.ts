import { expect, it } from "vitest";
import { commandKind, peerProtocol } from "../store/base/commands.ts";
import { ManualClock } from "../store/base/manual-clock.test-support.ts";
import { realRandom, silentLog } from "../testing/platform.test-support.ts";
import { createLayers } from "./services.ts";

it.each([
  ["peerHandlers", peerProtocol],
  ["commands", commandKind],
] as const)("exactly one layer has each of the %s", (table, kinds) => {
  const { store, cluster, actors } = createLayers({
    name: "n1",
    clock: new ManualClock(),
    random: realRandom,
    log: silentLog,
  });
  const handled = [store, cluster, actors].flatMap((layer) => Object.keys(layer[table]));
  expect(handled.toSorted()).toEqual(Object.values(kinds).map(String).toSorted());
});
