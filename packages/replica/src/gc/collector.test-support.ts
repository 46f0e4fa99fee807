import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { ResponseBody, RequestBody } from "../api/frame.ts";
import { rendezvousRank } from "../placement/placement.ts";
import type { CollectionStatus } from "../api/replica.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";

export const settleMs = 1_000;

/** The round timeout. */
export const timeoutMs = 300;

/** Returns a ballot of another member's proposer. */
export const rivalBallot = (counter: number): Ballot => ({ epoch: 3, counter, proposer: "rival" as ProposerId });

export const tombstoneAt = (counter: number): Envelope => ({ ...emptyEnvelope, ballot: rivalBallot(counter) });

export const liveValueAt = (counter: number): Envelope => ({
  ...tombstoneAt(counter),
  version: 1,
  payload: Uint8Array.of(1),
});

export const promiseResponse = (envelope?: Envelope): ResponseBody => ({
  kind: "promised",
  accepted: envelope?.ballot ?? zeroBallot,
  value: envelope && encodeEnvelope(envelope),
  floor: zeroBallot,
});

/** The reply to the prepare of a page, with one envelope for each key. */
export const pageResponse = (...envelopes: readonly (Envelope | undefined)[]): ResponseBody => ({
  kind: "promisedAll",
  reports: envelopes.map((envelope) => ({
    accepted: envelope?.ballot ?? zeroBallot,
    value: envelope && encodeEnvelope(envelope),
  })),
  floor: zeroBallot,
});

export const accepted: ResponseBody = { kind: "accepted", nextPromised: false };

export const collected: ResponseBody = { kind: "collected" };

/** A member that collects tombstones. The test scripts the other two members. */
export interface CollectorFixture extends ScriptedMember {
  /** Returns a key for which this member has the given rank in the collection order. */
  readonly keyOfRank: (rank: number, prefix?: string) => string;
  /** Writes a register to this member's store, through an accept from another member. */
  readonly storeRegister: (key: string, envelope: Envelope) => Promise<void>;
  /** Advances the clock until requests of this kind are sent, and returns them. Returns none after `withinMs`. */
  readonly nextRequests: (kind: RequestBody["kind"], withinMs?: number) => Promise<readonly Sent[]>;
  /** Waits for the next requests of this kind, responds to each with `body`, and resolves with the requests. */
  readonly respondToNext: (kind: RequestBody["kind"], body: ResponseBody) => Promise<readonly Sent[]>;
  readonly collectionStatus: () => CollectionStatus;
}

export async function startCollectorFixture(): Promise<CollectorFixture> {
  const node = await startScriptedMember({ settleMs });
  // Discard the requests that the member sends when it starts.
  await node.clock.advance(settleMs);
  await node.take("prepare");
  const stores = [node.self, node.b, node.c].map(({ store }) => store);
  const rankOf = (key: string) => rendezvousRank(stores, node.self.store, key);
  const nextRequests: CollectorFixture["nextRequests"] = async (kind, withinMs = settleMs * 1.5) => {
    for (let passedMs = 0; passedMs <= withinMs; passedMs += 25) {
      const sent = await node.take(kind);
      if (sent.length > 0) return sent;
      await node.clock.advance(25);
    }
    return [];
  };
  return {
    ...node,
    keyOfRank: (rank, prefix = "key") => {
      for (let index = 0; ; index++) if (rankOf(`${prefix}${index}`) === rank) return `${prefix}${index}`;
    },
    storeRegister: async (key, envelope) => {
      const value = encodeEnvelope(envelope);
      node.request(node.b, node.last, { kind: "accept", key, ballot: envelope.ballot, value, next: undefined });
      await node.clock.settle();
    },
    nextRequests,
    respondToNext: async (kind, body) => {
      const sent = await nextRequests(kind);
      for (const each of sent) node.respond(each, body);
      await node.clock.settle();
      return sent;
    },
    collectionStatus: () => node.replica.status().collection,
  };
}

export function ballotIn(sent: Sent | undefined): Ballot {
  const body = sent?.request.body;
  if (body === undefined || !("ballot" in body)) throw new Error("no ballot was sent");
  return body.ballot;
}

export function keysIn(sent: Sent | undefined): readonly string[] {
  return sent?.request.body.kind === "prepareAll" ? sent.request.body.keys : [];
}
