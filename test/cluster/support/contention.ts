import { randomUUID } from "node:crypto";
import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { expect } from "vitest";

const keys = ["a", "b"];

interface Contention {
  /** Resolves when every client has committed again. */
  progress(): Promise<void>;
  /** Requires that no transaction failed, and that each was applied exactly once. */
  stopAndVerify(): Promise<void>;
}

/** Lets each client repeat a transaction on the same two new keys. With `isRetried`, it survives a node's restart. */
export function startContention(clients: readonly Client[], isRetried = true): Contention {
  const stopping = new AbortController();
  const callers = clients.map((client) => ({ client, commits: 0 }));
  const running = Promise.allSettled(
    callers.map(async (caller) => {
      while (!stopping.signal.aborted) {
        // oxlint-disable-next-line unicorn/no-thenable -- the success branch of a transaction
        const txn = { then: keys.map((key) => ({ put: { key, value: "v" } })) };
        await caller.client.txn(txn, isRetried ? { idempotencyKey: randomUUID() } : {});
        caller.commits++;
      }
    }),
  );
  return {
    async progress() {
      for (const caller of callers) {
        const { commits } = caller;
        await eventually(() => expect(caller.commits).toBeGreaterThan(commits));
      }
    },
    async stopAndVerify() {
      stopping.abort();
      expect((await running).filter(({ status }) => status === "rejected")).toEqual([]);
      const version = callers.reduce((sum, { commits }) => sum + commits, 0);
      for (const client of clients) for (const key of keys) expect(await client.get(key)).toMatchObject({ version });
    },
  };
}
