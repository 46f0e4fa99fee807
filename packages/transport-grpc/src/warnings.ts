import { BoundedMap } from "@quorate/primitives";
import type { ReplicaEvent, ReplicaStatus } from "@quorate/replica";
import type { TransportEvent } from "./options.ts";

/** The number of distinct warnings that are remembered, and so not repeated. */
const rememberedMax = 256;

/** Returns the default observers of `serveReplica`, which emit each problem once as a process warning. */
export function createWarningObservers(
  node: string,
  status: () => ReplicaStatus | undefined,
): { readonly observe: (event: ReplicaEvent) => void; readonly onTransportEvent: (event: TransportEvent) => void } {
  const emitted = new BoundedMap<string, true>(rememberedMax);
  const warn = (problem: string | undefined): void => {
    if (problem === undefined || emitted.has(problem)) return;
    emitted.set(problem, true);
    process.emitWarning(`${node} ${problem}`, { code: "QUORATE_REPLICA" });
  };
  return {
    observe: (event) => warn(describeReplicaProblem(event)),
    onTransportEvent: (event) => warn(describeTransportProblem(event, status)),
  };
}

function describeReplicaProblem(event: ReplicaEvent): string | undefined {
  if (event.kind === "absurd-counter") return "rejected a peer message with an implausibly high ballot counter";
  if (event.kind === "error") return `continues after an error: ${event.error.message}`;
  return event.kind === "unfit-link" ? `rejected an invalid membership configuration: ${event.detail}` : undefined;
}

function describeTransportProblem(event: TransportEvent, status: () => ReplicaStatus | undefined): string | undefined {
  // The port of an incoming connection differs each time.
  if (event.kind === "malformed") return `dropped a malformed frame from a peer: ${event.reason}`;
  if (event.kind === "dropped") return undefined;
  if (event.direction === "incoming") return event.kind === "refused" ? `rejected a peer: ${event.reason}` : undefined;
  if (event.kind === "refused") return `cannot connect to ${event.address}: ${event.reason}`;
  const { configuration } = status() ?? {};
  const members = configuration?.kind === "joint" ? configuration.old : configuration?.members;
  const member = members?.find(({ address }) => address === event.address);
  if (member === undefined) return undefined;
  const peer = `member ${member.node} at ${member.address}`;
  // A restart of a peer ends its stream, which is routine. A certificate that does not verify never heals.
  if (event.kind === "peer-down")
    return /certificate/i.test(event.reason) ? `cannot connect to ${peer}: ${event.reason}` : undefined;
  const { store } = event.hello;
  if (store === "" || store === member.store) return undefined;
  return `found store ${store} in the place of ${peer}, which therefore does not vote; if its store is lost, replace it`;
}
