import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { EffectContext } from "@quorate/machine";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";
import { charges, journal, rentalMachine } from "./rental.ts";

it("a worker runs an XState machine's promises and actions while a node and another worker are lost", async () => {
  const names = ["n1", "n2", "n3"];
  await withCluster({ names, flags: ["--machines", join(import.meta.dirname, "rental.ts")] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs });
    const doomed = connect({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs });
    try {
      const rentalOf = (rider: string) => client.machine(rentalMachine, rider);
      const riders = ["ada", "broke", "guest"];
      // This worker never finishes a charge.
      const stuck = new Map<string, EffectContext>();
      const charge = (_input: unknown, effect: EffectContext) =>
        new Promise<never>(() => void stuck.set(effect.id, effect));
      doomed.work(rentalMachine, { charge }, { ttlMs: 5_000, onError: () => undefined });
      for (const rider of riders) await rentalOf(rider).execute("start", { rider });
      await eventually(() => expect([stuck.size, journal.length]).toEqual([3, 6]));

      await rentalOf("guest").execute("send", { type: "WAIVE" });
      await eventually(() => expect(stuck.get("guest")?.signal.aborted).toBe(true));
      await eventually(async () => expect((await client.pending(rentalMachine, "guest")).effects).toEqual([]));
      const forged = client.machine("rental", "ada").execute("resolved");
      await expect(forged).rejects.toThrow("internal");

      doomed.close();
      process.kill(cluster.node("n1").pid as number, "SIGKILL");
      await using _worker = client.work(rentalMachine, {}, { onError: () => undefined });
      const readStates = () => Promise.all(riders.map(async (rider) => (await rentalOf(rider).get()).state.value));
      await eventually(async () => expect(await readStates()).toEqual(["closed", "unpaid", "closed"]));
      await eventually(() =>
        expect(journal.filter((line) => line.startsWith("ada"))).toEqual([
          "ada unlocked",
          "ada rode 12 minutes",
          "ada closed",
        ]),
      );

      // The lost attempts were retried under their effect ids, and the rejected promise was not.
      const expected = ["ada", "broke"].map((rider) => ({ rider, effectId: stuck.get(rider)?.effectId }));
      expect(charges.toSorted((a, b) => (a.rider < b.rider ? -1 : 1))).toEqual(expected);
      const { context } = (await rentalOf("broke").get()).state;
      expect(context.error).toMatchObject({ name: "RangeError", message: "card declined", code: 402 });
      const failures = [];
      for await (const failure of client.failures.list()) failures.push(failure);
      expect(failures).toEqual([]);
    } finally {
      for (const connected of [client, doomed]) connected.close();
    }
  });
});
