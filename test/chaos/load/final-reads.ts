import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { mapConcurrently } from "@quorate/primitives";
import { type RawMethod, type RawNode, connectRawNode } from "../../cluster/support/raw.ts";
import type { CounterState } from "../../../apps/demo/src/machines/counter.ts";
import type { Slot } from "../fleet/slot.ts";
import type { Load } from "./load.ts";
import { parseValueName } from "./operations.ts";

const READERS = 64;

/**
 * Reads every key and counter (contended keys through all members, other keys through one) and adds the reads to the
 * histories. Resolves with the discrepancies in the counters' records of applied increments.
 */
export async function readFinalState(load: Load, members: readonly Slot[]): Promise<readonly string[]> {
  if (members.length === 0) throw new Error("there is no member to read through");
  const problems: string[] = [];
  const nodes = members.map(({ name, directUrl }) => ({ name, node: connectRawNode(directUrl) }));
  const readsOf = (keys: readonly string[]) =>
    keys.flatMap((key, index) =>
      key.startsWith("many/") ? [{ key, at: nodes.at(index % nodes.length)! }] : nodes.map((at) => ({ key, at })),
    );
  try {
    await mapConcurrently(readsOf(load.keys.keys()), READERS, async ({ key, at }) => {
      const returned = load.keys.recordCall(`reader via ${at.name}`, key, { kind: "get" });
      const { value } = await callWithRetry(`reading ${key} through ${at.name}`, at.node, services.KV.Get, { key });
      returned({
        outcome: "applied",
        output: { kind: "found", value: value === undefined ? null : parseValueName(value) },
      });
    });
    await mapConcurrently(readsOf(load.counters.keys()), READERS, async ({ key, at }) => {
      const returned = load.counters.recordCall(`reader via ${at.name}`, key, { kind: "read" });
      const what = `reading ${key} through ${at.name}`;
      const { stateJson } = await callWithRetry(what, at.node, services.Machine.Get, { machine: "counter", id: key });
      const state = JSON.parse(stateJson) as CounterState;
      returned({ outcome: "applied", output: state.value });
      if (state.doubled > 0) problems.push(`${key} was incremented twice by ${state.doubledFirst.join()}`);
      problems.push(...load.counterClients.flatMap((client) => client.findDiscrepancies(key, state)));
    });
  } finally {
    for (const { node } of nodes) node.close();
  }
  return [...new Set(problems)];
}

/** Describes a node's stage and its view of its peers, for failure reports. */
async function describePeers(node: RawNode): Promise<string> {
  const status = await node.call(services.Maintenance.Status, {});
  if (status.kind !== "answered") return `its status: ${JSON.stringify(status)}`;
  const { stage, standings } = status.response;
  return [`it is a ${stage}`, ...standings.map(({ name, state }) => `${name} is ${state}`)].join(", ");
}

/** Retries until the request succeeds, since all faults have ended. */
async function callWithRetry<Request, Response>(
  what: string,
  node: RawNode,
  method: RawMethod<Request, Response>,
  request: Request,
): Promise<Response> {
  return await eventually(async () => {
    const response = await node.call(method, request);
    if (response.kind === "answered") return response.response;
    throw new Error(`${what}: ${JSON.stringify(response)}; ${await describePeers(node)}`);
  });
}
