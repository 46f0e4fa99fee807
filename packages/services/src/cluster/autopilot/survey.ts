import { type Candidate, type Member, type SurveyReport, membersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { decodeJson, encodeJson, encodeTagged } from "../../base/commands.ts";
import type { BaseContext } from "../../base/context.ts";
import { peerProtocol } from "../../base/peer-protocols.ts";

// A survey is one round of health probes: it asks every member to probe the members and some standbys. The probing
// members (observers) keep no state, so a witness can be one.

/** A survey probes at most this many standbys, which bounds its cost and the connections of each member. */
const probedStandbysMax = 16;

interface SurveyRequest {
  readonly timeoutMs: number;
  readonly targets: readonly { readonly store: StoreId; readonly address: string; readonly isStandby: boolean }[];
}

/** Null if the observer stalled, because its probes may then have timed out through no fault of the targets. */
type SurveyResponse = (Pick<SurveyReport, "process" | "full"> & { readonly reached: readonly boolean[] }) | null;

/** Whether a peer request is a survey. */
export function isSurvey(request: Uint8Array): boolean {
  return request[0] === peerProtocol.survey;
}

/** Serves a survey request from a voter. */
export async function serveSurvey(node: BaseContext, request: Uint8Array): Promise<Uint8Array> {
  return encodeJson(await probeAll(node, decodeJson<SurveyRequest>(request.subarray(1))));
}

/** Runs one survey, and resolves with the reports of the members that responded, including this one. */
export async function runSurvey(
  node: BaseContext,
  standbys: readonly Candidate[],
  timeoutMs: number,
): Promise<readonly SurveyReport[]> {
  const { store: self, configuration } = node.replica().status();
  const members = configuration === undefined ? [] : membersOf(configuration);
  const others = standbys.filter(({ store }) => !members.some((each) => each.store === store));
  const targets = [
    ...members.map(({ store, address }) => ({ store, address, isStandby: false })),
    // A standby that must not be promoted does not report its store as blank, so it is probed like a member.
    ...others.map(({ store, address, neverPromote }) => ({ store, address, isStandby: neverPromote !== true })),
  ];
  const request = { timeoutMs, targets };
  const encoded = encodeTagged(peerProtocol.survey, request);
  const deadline = node.clock.now() + 2 * timeoutMs;
  const own = probeAll(node, request);
  const requestReport = async ({ store }: Member, index: number): Promise<SurveyResponse> => {
    if (store === self) return await own;
    const pending = node.replica().relay?.ask?.(store, encoded, deadline);
    // Does not wait for a member that failed this node's probe, which would double the duration of every survey.
    const response = await Promise.race([
      pending,
      own.then((ownReport) => (ownReport?.reached[index] ? pending : undefined)),
    ]);
    return response === undefined ? null : decodeJson<SurveyResponse>(response);
  };
  const responses = await Promise.all(members.map(requestReport));
  return members.flatMap(({ store: observer }, index) => {
    const response = responses[index];
    if (!response) return [];
    const reached = new Map(targets.map(({ store }, target) => [store, response.reached[target] === true]));
    return [{ observer, process: response.process, reached, full: response.full ?? [] }];
  });
}

/**
 * Selects the standbys to probe, evenly from all zones. Within a zone, the standby that was rejected least recently
 * comes first, so that dead or unsuitable standbys cannot hide a good one.
 */
export function selectStandbysToProbe(
  standbys: readonly Candidate[],
  rejectedAtMs: ReadonlyMap<StoreId, number>,
): readonly Candidate[] {
  const lastRejectedAt = ({ store }: Candidate): number => rejectedAtMs.get(store) ?? Number.MIN_SAFE_INTEGER;
  const sorted = standbys.toSorted((a, b) => lastRejectedAt(a) - lastRejectedAt(b));
  return sorted
    .map((standby, index) => ({
      standby,
      turn: sorted.slice(0, index).filter(({ zone }) => zone === standby.zone).length,
    }))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, probedStandbysMax)
    .map(({ standby }) => standby);
}

async function probeAll(node: BaseContext, { timeoutMs, targets }: SurveyRequest): Promise<SurveyResponse> {
  const replica = node.replica();
  const { store: self, process = "", room = "ample" } = replica.status();
  const full = room === "ample" ? [] : [self];
  const deadline = node.clock.now() + timeoutMs;
  const reached = await Promise.all(
    targets.map(async ({ store, address, isStandby }) => {
      if (store === self) return true;
      const response = await replica.probe?.(address, deadline);
      if (response?.store === store && response.isFull) full.push(store);
      // Only a node whose store is empty can be promoted (G4).
      return response?.store === store && (!isStandby || response.stage === "blank");
    }),
  );
  return node.clock.now() > deadline + timeoutMs / 2 ? null : { process, reached, full };
}
