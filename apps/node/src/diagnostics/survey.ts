import type { Member, QuorateError } from "@quorate/client";
import { isTlsErrorMessage, isQuorateError } from "./client-errors.ts";

/** The cluster configuration that every diagnostic response includes. */
export interface ConfigurationView {
  readonly clusterId: string;
  readonly epoch: number;
  readonly storeId: string;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
}

/** An endpoint that did not respond, or that rejected the request. */
export interface FailedEndpoint {
  readonly endpoint: string;
  readonly error: QuorateError;
}

/** The responses of all nodes that could be discovered. */
export interface Survey<Report extends ConfigurationView> {
  /** One response per store. */
  readonly answers: readonly { readonly endpoint: string; readonly answer: Report }[];
  readonly silent: readonly FailedEndpoint[];
  /** The response with the highest configuration epoch. */
  readonly newest: Report;
}

/** This limit exceeds the size of any cluster. It bounds the work that a faulty response can cause. */
const endpointsMax = 128;

/**
 * Queries the endpoints and every member that they report, concurrently and once each. Needs no quorum. Rejects if no
 * cluster member responds.
 */
export async function surveyCluster<Report extends ConfigurationView>(
  endpoints: readonly string[],
  request: (endpoint: string) => Promise<Report>,
): Promise<Survey<Report>> {
  const visited = new Set<string>();
  const answers = new Map<string, { readonly endpoint: string; readonly answer: Report }>();
  const silent: FailedEndpoint[] = [];
  const queryAndDiscover = async (endpoint: string): Promise<void> => {
    if (visited.has(endpoint) || visited.size >= endpointsMax) return;
    visited.add(endpoint);
    try {
      const answer = await request(endpoint);
      if (!answers.has(answer.storeId)) answers.set(answer.storeId, { endpoint, answer });
      await Promise.all([...answer.members, ...answer.joining].map(({ peerUrl }) => queryAndDiscover(peerUrl)));
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      silent.push({ endpoint, error });
    }
  };
  await Promise.all(endpoints.map(queryAndDiscover));
  const found = [...answers.values()];
  const [newest] = found.map(({ answer }) => answer).toSorted((a, b) => b.epoch - a.epoch);
  if (newest === undefined) throw mostInformativeError(silent.map(({ error }) => error));
  return { answers: found, silent, newest };
}

/** Picks the most informative error: a rejection, then a TLS failure, then any other. */
function mostInformativeError(errors: readonly QuorateError[]): Error {
  const rejection = errors.find(({ reason }) => reason !== "UNREACHABLE" && reason !== "DEADLINE");
  return (
    rejection ??
    errors.find(({ message }) => isTlsErrorMessage(message)) ??
    errors[0] ??
    new Error("internal error: no endpoint was contacted")
  );
}
