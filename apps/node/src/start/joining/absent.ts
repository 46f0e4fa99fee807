import { setTimeout as sleep } from "node:timers/promises";
import type { NodeId } from "@quorate/membership";
import type { Logger } from "../../base/log.ts";
import { AskError, type Neighbour } from "./peer-client.ts";

const lookMs = 1_000;

/** Logs the unreachable nodes of a list whenever that set changes. Runs until the signal is aborted. */
export async function tellAbsent(
  listed: readonly (readonly [node: NodeId, neighbour: Pick<Neighbour, "members">])[],
  { signal, log }: { readonly signal: AbortSignal; readonly log: Logger },
): Promise<never> {
  let said = "";
  for (;;) {
    const absent = (await Promise.all(listed.map(([node, neighbour]) => whyAbsent(node, neighbour)))).flat();
    signal.throwIfAborted();
    const names = absent.map(({ node }) => node).join(", ");
    if (names !== said && names !== "")
      log.info({ because: absent.map(({ reason }) => reason) }, `waiting for ${names} to start`);
    said = names;
    await sleep(lookMs, undefined, { signal });
  }
}

async function whyAbsent(
  node: NodeId,
  neighbour: Pick<Neighbour, "members">,
): Promise<{ readonly node: NodeId; readonly reason: string }[]> {
  try {
    await neighbour.members();
  } catch (error) {
    // An error with a reason came from the node: it is running, but has not joined a cluster yet.
    if (error instanceof AskError && (error.reason === undefined || error.reason === "NOT_GRPC")) {
      return [{ node, reason: error.message }];
    }
  }
  return [];
}
