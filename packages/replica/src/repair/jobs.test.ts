import type { Member } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import { expect, it } from "vitest";
import type { Context } from "../peers/exchange.ts";
import { TransferWindows } from "../ranges/transfer-windows.ts";
import { RepairJobs, type RepairJobsOptions } from "./jobs.ts";

const member = { node: "b", store: "b", address: "b" } as Member;
const ballotAt = (counter: number) => ({ epoch: 1, counter, proposer: "p" }) as Ballot;

it("R54: a copy from a silent member runs rounds only for the values that the store still lacks", async () => {
  const stored = new Map([
    ["older", { accepted: ballotAt(1) }],
    ["arrived", { accepted: ballotAt(2) }],
  ]);
  const rewritten: string[] = [];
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
    requests: { fetch: async () => undefined },
    proposer: {
      runIdentityRound: async (key: string) => {
        rewritten.push(key);
        return { output: undefined };
      },
    },
  } as unknown as RepairJobsOptions);
  const missing = ["absent", "arrived", "older"].map((key) => ({ key, ballot: ballotAt(2), isAbsent: true }));
  jobs.copy(member, { epoch: 1 } as Context, missing);
  await jobs.waitUntilIdle();
  expect(rewritten).toEqual(["absent", "older"]);
  expect(jobs.missing).toBe(0);
});
