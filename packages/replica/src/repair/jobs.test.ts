import type { Member } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import { expect, it } from "vitest";
import type { Context } from "../peers/exchange.ts";
import { TransferWindows } from "../ranges/transfer-windows.ts";
import { RepairJobs, type RepairJobsOptions } from "./jobs.ts";

const member = { node: "b", store: "b", address: "b" } as Member;
const ballotAt = (counter: number) => ({ epoch: 1, counter, proposer: "p" }) as Ballot;

/** Copies three keys from a silent member. The cache is empty, and one of them has arrived since its range was read. */
async function copyFromSilentMember(valueBytes: number) {
  const stored = new Map([
    ["older", { accepted: ballotAt(1) }],
    ["arrived", { accepted: ballotAt(2) }],
  ]);
  const [fetched, rewritten] = [[] as string[], [] as string[]];
  const jobs = new RepairJobs({
    clock: { now: () => 0 },
    limits: { payloadBytesMax: 1 },
    windows: new TransferWindows({ now: () => 0, after: () => () => {} }, { roundMs: 1_000 }),
    host: { cachedRegisterOf: () => undefined, loadRegister: async (key: string) => stored.get(key) },
    currentConfiguration: {
      configuration: { kind: "stable", epoch: 1, members: [member] },
      dataQuorumContext: () => ({ members: [member] }),
    },
    peers: { quorumRoundTripMs: () => 0 },
    requests: { fetch: async (_: Member, __: Context, keys: readonly string[]) => void fetched.push(...keys) },
    proposer: {
      runIdentityRound: async (key: string) => {
        rewritten.push(key);
        return { output: undefined };
      },
    },
  } as unknown as RepairJobsOptions);
  const missing = ["absent", "arrived", "older"].map((key) => ({
    key,
    ballot: ballotAt(2),
    isAbsent: true,
    valueBytes,
  }));
  jobs.copy(member, { epoch: 1 } as Context, missing);
  await jobs.waitUntilIdle();
  expect(jobs.missing).toBe(0);
  return { fetched, rewritten };
}

it("R54: a copy from a silent member runs rounds only for the values that the store still lacks", async () => {
  expect((await copyFromSilentMember(1)).rewritten).toEqual(["absent", "older"]);
});

it("R54: a large value is not fetched if it has arrived, and has left the cache", async () => {
  expect((await copyFromSilentMember(100_000)).fetched).toEqual(["absent", "older"]);
});
