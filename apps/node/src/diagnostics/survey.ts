import type { Member, QuorateError } from "@quorate/client";
import { isAboutTls, isQuorateError } from "./client-errors.ts";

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
export interface Silent {
  readonly endpoint: string;
  readonly error: QuorateError;
}

/** The responses of all nodes that could be discovered. */
export interface Survey<Answer extends ConfigurationView> {
  /** One response per store. */
  readonly answers: readonly { readonly endpoint: string; readonly answer: Answer }[];
  readonly silent: readonly Silent[];
  /** The response with the highest configuration epoch. */
  readonly newest: Answer;
}

/** This limit exceeds the size of any cluster. It bounds the work that a faulty response can cause. */
const endpointsMax = 128;

/**
 * Queries the endpoints and every member that they report, concurrently and once each. Needs no quorum. Rejects if no
 * cluster member responds.
 */
export async function survey<Answer extends ConfigurationView>(
  endpoints: readonly string[],
  ask: (endpoint: string) => Promise<Answer>,
): Promise<Survey<Answer>> {
  const asked = new Set<string>();
  const answers = new Map<string, { readonly endpoint: string; readonly answer: Answer }>();
  const silent: Silent[] = [];
  const visit = async (endpoint: string): Promise<void> => {
    if (asked.has(endpoint) || asked.size >= endpointsMax) return;
    asked.add(endpoint);
    try {
      const answer = await ask(endpoint);
      if (!answers.has(answer.storeId)) answers.set(answer.storeId, { endpoint, answer });
      await Promise.all([...answer.members, ...answer.joining].map(({ peerUrl }) => visit(peerUrl)));
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      silent.push({ endpoint, error });
    }
  };
  await Promise.all(endpoints.map(visit));
  const found = [...answers.values()];
  const [newest] = found.map(({ answer }) => answer).toSorted((a, b) => b.epoch - a.epoch);
  if (newest === undefined) throw mostInformative(silent.map(({ error }) => error));
  return { answers: found, silent, newest };
}

/** Picks the most informative error: a rejection, then a TLS failure, then any other. */
function mostInformative(errors: readonly QuorateError[]): Error {
  const refusal = errors.find(({ reason }) => reason !== "UNREACHABLE" && reason !== "DEADLINE");
  return (
    refusal ??
    errors.find(({ message }) => isAboutTls(message)) ??
    errors[0] ??
    new Error("internal error: no endpoint was contacted")
  );
}
