import { type Client, QuorateError } from "@quorate/client";
import { type Log, logMachine, openLog, openRing } from "@quorate/log";
import { defineMachine, reject } from "@quorate/machine";
import { z } from "zod";
import type { Activity } from "./activity.ts";

/** Racing producers. Every new event stays at its position, and no event appears twice. */
export function plainLog(): Activity {
  const [logs, acknowledged] = [new Map<Client, Log<number>>(), new Map<number, number>()];
  return {
    callers: 2,
    async step({ client, stream, token, isRescued, fail }) {
      const log = logs.getOrInsertComputed(client, () => openLog<number>(client, "events"));
      const floor = Math.max(-1, ...acknowledged.values());
      const { position } = await log.append([token]);
      if (position <= floor) fail(`event ${token} got position ${position} after ${floor} was acknowledged`);
      if (isRescued) acknowledged.set(token, position);
      else if (stream.chance(0.1)) await log.trim(stream.between(0, position));
    },
    async check({ client, fail }) {
      const found = new Map<number, number>();
      for await (const { event, position } of openLog<number>(client, "events").read()) {
        if (found.has(event)) fail(`event ${event} is at positions ${found.get(event)} and ${position}`);
        found.set(event, position);
      }
      for (const [event, position] of acknowledged) {
        if (found.get(event) !== position) fail(`event ${event} is no longer at position ${position}`);
      }
    },
  };
}

/** An event can be replayed only on the state from which it was computed. */
const chain = defineMachine({
  name: "chain",
  initial: [0],
  transitions: {
    extend: {
      input: z.object({ last: z.number(), token: z.number() }),
      apply: (state, { last, token }) => ({ state: state.at(-1) === last ? [...state, token] : reject("STALE") }),
    },
  },
});

/** Racing writers of a log-based machine, with snapshots and trims. A new reader finds every new transition. */
export function foldedLog(): Activity {
  const acknowledged: number[] = [];
  return {
    callers: 2,
    async step({ client, stream, token, isRescued }) {
      const machine = logMachine(client, chain, "a");
      try {
        await machine.execute("extend", { last: (await machine.get()).state.at(-1)!, token });
      } catch (error) {
        if (error instanceof QuorateError && error.reason === "REJECTED_BY_TRANSITION") return;
        throw error;
      }
      if (isRescued) acknowledged.push(token);
      if (stream.chance(0.2)) await machine.log.trim((await machine.snapshot()).position);
    },
    async check({ client, fail }) {
      const { state } = await logMachine(client, chain, "a").get();
      for (const token of acknowledged)
        if (!state.includes(token)) fail(`transition ${token} is not in ${state.join()}`);
    },
  };
}

/** The only writer of a ring. It takes the first empty position for the end, and must then win every position. */
export function ringWriter(): Activity {
  const ends = new Map<boolean, number>();
  return {
    callers: 1,
    async step({ client, isRescued, repairs, fail }) {
      if (!ends.has(isRescued)) await deleteRemainder(client, repairs);
      const ring = openRing(client, "ring/", 5);
      let end = ends.get(isRescued) ?? 1;
      if (!ends.has(isRescued)) while ((await ring.read(end).catch(allowTrimmed)) !== undefined) end++;
      ends.set(isRescued, end);
      const [stored] = await ring.write(end, Uint8Array.of(Number(isRescued)));
      if (stored !== Number(isRescued)) fail(`position ${end} of the ring has a value from before the disaster`);
      ends.set(isRescued, end + 1);
    },
  };
}

/** Follows the report's advice for a ring of which only one register is left. */
async function deleteRemainder(client: Client, repairs: readonly string[]): Promise<void> {
  const [, key] = /delete them\): "(.*?)"/.exec(repairs.join()) ?? [];
  if (key === undefined) return;
  const entry = await client.get(key);
  if (entry === undefined) return;
  await client.delete(key, { ifRevision: entry.revision }).catch((error: unknown) => {
    // An earlier attempt with an unknown outcome may have deleted it meanwhile.
    if (!(error instanceof QuorateError && ["REVISION_MISMATCH", "KEY_NOT_FOUND"].includes(error.reason))) throw error;
  });
}

function allowTrimmed(error: unknown): "trimmed" {
  if (error instanceof QuorateError && error.reason === "LOG_TRIMMED") return "trimmed";
  throw error;
}
