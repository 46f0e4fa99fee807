import {
  type Configuration,
  type ConfigurationId,
  enterJoint,
  failOver,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { FencedBody } from "../api/frame.ts";
import type { DurableState } from "../encoding/durable-state.ts";
import { configurationKey } from "../encoding/keys.ts";
import { ballotOf, cluster, memberOf } from "../test-support/acceptor.test-support.ts";
import { Fence } from "./fence.ts";

const toConfigurationId = (name: string) => name as ConfigurationId;
const [a, b, w] = [memberOf("a"), memberOf("b"), { ...memberOf("w"), role: "witness" as const }];
const pair = leaveJoint(
  enterJoint(initialConfiguration(a, toConfigurationId("c1")), [a, b, w], toConfigurationId("c2")),
  toConfigurationId("c3"),
);
const degraded = failOver(pair, a.store, toConfigurationId("c4"));
const returning = enterJoint(degraded, pair.members, toConfigurationId("c5"));

const ballot = ballotOf(1);
const roundRequests = (key: string): readonly FencedBody[] => [
  { kind: "prepare", key, ballot },
  { kind: "accept", key, ballot, value: new Uint8Array(1), next: undefined },
  { kind: "read", key },
  { kind: "confirm", key, ballot },
];
const data: readonly FencedBody[] = [
  ...roundRequests("k"),
  { kind: "collect", key: "k", ballot },
  { kind: "list", after: undefined },
  { kind: "scan", after: undefined, values: true },
  { kind: "fill", copies: { keys: [], ballots: [], values: [] } },
  {
    kind: "compare",
    after: undefined,
    end: undefined,
    digest: 0,
    standing: { isBehind: false, missing: 0, comparedMs: 0 },
  },
  { kind: "fetch", keys: ["k"] },
  { kind: "follow", from: "", end: undefined, number: 1 },
];
const membership: readonly FencedBody[] = [
  ...roundRequests(configurationKey),
  { kind: "install", link: { configuration: pair, ballot } },
  { kind: "note", level: 4 },
  { kind: "meet" },
];

function admittedRequests(store: StoreId, configuration: Configuration, sentIn = configuration): readonly FencedBody[] {
  const state: DurableState = {
    identity: { store, cluster, forming: undefined, reservation: undefined },
    history: [{ configuration, ballot }],
    seen: new Map(),
    floor: zeroBallot,
    level: 4,
  };
  const fence = new Fence(
    () => state,
    () => true,
  );
  const header = { cluster, to: store, epoch: sentIn.epoch, configuration: sentIn.id };
  return [...data, ...membership].filter((body) => fence.check(header, body) === undefined);
}

describe("request admission by member role", () => {
  it.each<[string, StoreId, Configuration]>([
    ["a witness", w.store, pair],
    ["a witness in a joint configuration", w.store, returning],
    ["a suspended voter", b.store, degraded],
    ["a suspended voter that is being removed", b.store, enterJoint(degraded, [a, w], toConfigurationId("c5"))],
  ])("on %s, rejects all data requests and admits votes on the configuration", (_, store, configuration) => {
    expect(admittedRequests(store, configuration)).toEqual(membership);
  });

  it("on a suspended voter that is being restored, admits data requests", () => {
    expect(admittedRequests(b.store, returning)).toEqual([...data, ...membership]);
  });

  it("on the remaining voter, rejects all requests of the epoch before the failover (W4)", () => {
    expect(admittedRequests(a.store, degraded)).toEqual([...data, ...membership]);
    expect(admittedRequests(a.store, degraded, pair)).toEqual([]);
  });
});
