import type { Member, QuorateError } from "@quorate/client";
import { isAboutTls, isQuorateError } from "./client-errors.ts";

/** What the answer of a node says of the cluster, whatever else was asked. */
export interface Voice {
  readonly clusterId: string;
  readonly epoch: number;
  readonly storeId: string;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
}

/** A node that did not answer, or refused to. */
export interface Silent {
  readonly endpoint: string;
  readonly error: QuorateError;
}

/** What all nodes said that could be found. */
export interface Survey<Answer extends Voice> {
  /** One of each store. */
  readonly answers: readonly { readonly endpoint: string; readonly answer: Answer }[];
  readonly silent: readonly Silent[];
  /** The answer that knows the newest configuration. */
  readonly newest: Answer;
}

/** No cluster has so many; what answers names more may be anything. */
const endpointsMax = 128;

/**
 * Asks some endpoints, and all members that they name, each once and all at the same time. Needs no quorum. Rejects if
 * nobody answers who belongs to a cluster.
 */
export async function survey<Answer extends Voice>(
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
  if (newest === undefined) throw mostTelling(silent.map(({ error }) => error));
  return { answers: found, silent, newest };
}

/** A refusal says more than silence, and so does a node that wants another certificate. */
function mostTelling(errors: readonly QuorateError[]): Error {
  const refusal = errors.find(({ reason }) => reason !== "UNREACHABLE" && reason !== "DEADLINE");
  return (
    refusal ?? errors.find(({ message }) => isAboutTls(message)) ?? errors[0] ?? new Error("no endpoint was asked")
  );
}
