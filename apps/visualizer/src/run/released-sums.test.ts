import { expect, it } from "vitest";
import { presets } from "../texts/presets.ts";
import { pack } from "../ui/packing.ts";
import { decodeRun } from "./link.ts";

/** The checksums that existing links contain, as [example, engine, machine]. */
const released = [
  ["launch", 2223105998, 3840647365],
  ["no-comparison", 181361766, 3840647365],
  ["quorum-of-one", 3393807730, 3840647365],
  ["ballot-reused", 1661854658, 2478756527],
  ["flat-ballots", 2340846993, 156321912],
  ["joint", 1269157900, 4127990864],
] as const;

it.each(released)(
  "a shared link with a published checksum of the example %s opens",
  async (id, engineSum, machineSum) => {
    const link = [1, { preset: id, sum: engineSum }, { preset: id, sum: machineSum }, 2, 3, "s0", 1, []];
    const { scenario } = await decodeRun(await pack(JSON.stringify(link)));
    const { engine, machine } = presets.find((preset) => preset.id === id) ?? expect.unreachable();
    expect(scenario.texts).toEqual({ engine, machine });
  },
);
