import { type AnyMachine, defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { type Services, type ServicesOptions, createServices } from "../../assembly/services.ts";
import { transact } from "../../store/txn/txn.ts";
import { type ClientEnvironment, fewerSeeds, runWithFaults, seeds } from "../../testing/faults.test-support.ts";
import { execute, readState } from "../instances/execute.ts";
import { forwardableMachines } from "../transitions/inline.test-support.ts";

const servicesRunning = (machine: AnyMachine) => (options: ServicesOptions) =>
  createServices({ ...options, machines: forwardableMachines([machine]) });

/** Defines a machine that counts its alarms, and calls back when it sets one and when one fires. */
function defineAlarmMachine(sets: (name: string) => void, rings: (name: string) => void) {
  return defineMachine({
    name: "bell",
    initial: { sets: 0, fired: [] as string[] },
    transitions: {
      set: {
        apply: ({ sets: before, fired }: { readonly sets: number; readonly fired: string[] }) => {
          const name = `alarm ${before}`;
          sets(name);
          const alarms = { [name]: { afterMs: alarmMs, transition: "ring", input: name } };
          return { state: { sets: before + 1, fired }, alarms };
        },
      },
      ring: {
        input: z.string(),
        apply: ({ sets: before, fired }: { readonly sets: number; readonly fired: string[] }, name) => {
          rings(name);
          return { state: { sets: before, fired: [...fired, name] } };
        },
      },
    },
  });
}
const alarmMs = 10_000;

/** A member's knowledge of the other clocks is as old as the slowest message. */
const clockStalenessMs = 3_500;

describe("R74: alarms under injected faults", () => {
  it.each(seeds)("fire exactly once, and not early because of one wrong clock (seed %i)", async (seed) => {
    const setAt = new Map<string, number>();
    let virtualNowMs = () => 0;
    let accuse: ClientEnvironment<Services>["accuse"] = () => {};
    const bell = defineAlarmMachine(
      (name) => setAt.has(name) || setAt.set(name, virtualNowMs()),
      (name) => {
        const afterMs = virtualNowMs() - (setAt.get(name) ?? 0);
        if (afterMs < alarmMs - clockStalenessMs)
          accuse("no alarm comes early", "R74", `${name} rings after ${afterMs} ms`);
      },
    );
    const instance = { machine: "bell", id: "a" };
    let last = { sets: 0, fired: [] as readonly string[] };
    const violation = await runWithFaults(seed, servicesRunning(bell), async (environment) => {
      const { now, sleep, stream, requestAnyNode } = environment;
      virtualNowMs = now;
      ({ accuse } = environment);
      while (!environment.isCalm()) {
        await requestAnyNode((node, until) =>
          execute(node, { ...instance, transition: "set", input: undefined }, until),
        );
        await sleep(stream.between(10, 3_000));
      }
      while (last.sets === 0 || last.fired.length < last.sets) {
        await sleep(500);
        const read = await requestAnyNode((node, until) => readState(node, "bell", "a", until));
        last = (read?.state as typeof last | undefined) ?? last;
      }
      await sleep(20_000);
      const read = await requestAnyNode((node, until) => readState(node, "bell", "a", until));
      last = (read?.state as typeof last | undefined) ?? last;
    });
    expect(violation).toBeUndefined();
    expect(last.sets).toBeGreaterThan(10);
    expect(last.fired.toSorted()).toEqual(Array.from({ length: last.sets }, (_, index) => `alarm ${index}`).toSorted());
  });
});

/** Every `open` sets an alarm that is due immediately, and counts how often it finds the previous one unfired. */
const gate = defineMachine({
  name: "gate",
  initial: { opened: 0, isOpen: false, overtaken: 0 },
  transitions: {
    open: {
      apply: ({ opened, isOpen, overtaken }) => ({
        state: { opened: opened + 1, isOpen: true, overtaken: overtaken + Number(isOpen) },
        alarms: { close: { at: 0, transition: "close" } },
      }),
    },
    close: { apply: (state) => ({ state: { ...state, isOpen: false } }) },
  },
});

describe("R76: due alarms under injected faults", () => {
  it.each(fewerSeeds)("fire before the next transition, also in a transaction (seed %i)", async (seed) => {
    const open = { machine: "gate", id: "a", transition: "open" };
    const success = [
      { kind: "execute", ...open, inputJson: "" },
      { kind: "put", key: "log", value: new Uint8Array() },
    ] as const;
    let last: typeof gate.initial | undefined;
    const violation = await runWithFaults(seed, servicesRunning(gate), async (environment) => {
      const { sleep, stream, requestAnyNode, isCalm } = environment;
      const repeat = async (act: Parameters<typeof requestAnyNode>[0]) => {
        // The fault phase can leave little time with a quorum, so the client continues until it has made enough
        // progress.
        for (let done = 0; !isCalm() || done < 6; await sleep(stream.between(0, 1_000))) {
          if ((await requestAnyNode(act)) !== undefined) done++;
        }
      };
      await Promise.all([
        repeat((node, until) => execute(node, { ...open, input: undefined }, until)),
        repeat((node, until) =>
          transact(node, { kind: "txn", compare: [], success, failure: [], preview: false }, until),
        ),
      ]);
      while (last === undefined) {
        last = (await requestAnyNode((node, until) => readState(node, "gate", "a", until)))?.state as typeof last;
      }
    });
    expect(violation).toBeUndefined();
    expect(last?.opened).toBeGreaterThan(10);
    expect(last?.overtaken).toBe(0);
  });
});
