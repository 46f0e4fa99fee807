import { services } from "@quorate/protos";
import { inParallel } from "../../cluster/support/cluster-fixture.ts";
import { type RawMethod, type RawNode, rawNode } from "../../cluster/support/raw.ts";
import type { CounterState } from "../counter-state.ts";
import type { Slot } from "../fleet/slot.ts";
import type { Load } from "./load.ts";
import { nameOf } from "./operations.ts";

const READERS = 64;
const READ_MS = 30_000;

/**
 * Reads every key and counter (contended keys through all members, other keys through one) and adds the reads to the
 * histories. Resolves with the discrepancies in the counters' records of applied increments.
 */
export async function readFinalState(load: Load, members: readonly Slot[]): Promise<readonly string[]> {
  const problems: string[] = [];
  const nodes = members.map(({ name, directUrl }) => ({ name, node: rawNode(directUrl) }));
  const asked = <Item extends string>(keys: readonly Item[]) =>
    keys.flatMap((key, index) =>
      key.startsWith("many/") ? [{ key, at: nodes[index % nodes.length] }] : nodes.map((at) => ({ key, at })),
    );
  try {
    await inParallel(asked(load.keys.keys()), READERS, async ({ key, at }) => {
      if (at === undefined) throw new Error("there is no member to read through");
      const returned = load.keys.recordCall(`reader via ${at.name}`, key, { kind: "get" });
      const { value } = await callWithRetry(`reading ${key} through ${at.name}`, at.node, services.KV.Get, { key });
      returned({ outcome: "applied", output: { kind: "found", value: value === undefined ? null : nameOf(value) } });
    });
    await inParallel(asked(load.counters.keys()), READERS, async ({ key, at }) => {
      if (at === undefined) throw new Error("there is no member to read through");
      const returned = load.counters.recordCall(`reader via ${at.name}`, key, { kind: "look" });
      const asked = { machine: "counter", id: key };
      const { stateJson } = await callWithRetry(
        `reading ${key} through ${at.name}`,
        at.node,
        services.Machine.Get,
        asked,
      );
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

/** Retries until the request succeeds, since all faults have ended. Rejects after 30 seconds. */
async function callWithRetry<Request, Response>(
  what: string,
  node: RawNode,
  method: RawMethod<Request, Response>,
  request: Request,
): Promise<Response> {
  const until = performance.now() + READ_MS;
  for (;;) {
    const response = await node.call(method, request);
    if (response.kind === "answered") return response.response;
    if (performance.now() > until)
      throw new Error(`${what}: ${JSON.stringify(response)}; ${await describePeers(node)}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
