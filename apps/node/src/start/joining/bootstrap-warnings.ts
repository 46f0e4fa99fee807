import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "@quorate/membership";
import { formatUrl, isWildcard } from "@quorate/services/values";
import { type Bootstrap, listingStatusOf, nodeIdentityOf } from "./identity.ts";
import { PeerClient, PeerRequestError } from "./peer-client.ts";
import { LogThrottle } from "../../base/log-throttle.ts";

const pollMs = 1_000;

/** Logs what keeps the cluster of `--initial-cluster` from forming, until the signal is aborted. */
export function logBootstrapObstacles(
  peers: readonly PeerClient[],
  others: readonly Target[],
  bootstrap: Bootstrap,
): Promise<unknown> {
  return Promise.all([
    logBootstrapProblems(bootstrap),
    logUnreachable(peers, others, bootstrap),
    warnIfListedUrlIsWrong(bootstrap),
    warnIfFormedWithout(peers, others, bootstrap),
  ]);
}

/** Logs the unreachable nodes of a list whenever that set changes. Runs until the signal is aborted. */
async function logUnreachable(
  peers: readonly PeerClient[],
  others: readonly Target[],
  { signal, log }: Bootstrap,
): Promise<never> {
  for (let lastLogged = ""; ; await sleep(pollMs, undefined, { signal })) {
    const reasons = await Promise.all(peers.map(explainUnreachable));
    signal.throwIfAborted();
    const names = others.flatMap(({ node }, index) => (reasons[index] === undefined ? [] : [node])).join(", ");
    if (names !== lastLogged && names !== "")
      log.info({ because: reasons.filter((reason) => reason !== undefined) }, `waiting for ${names} to start`);
    lastLogged = names;
  }
}

async function explainUnreachable(peer: PeerClient): Promise<string | undefined> {
  const error = await peer.members().catch((thrown: unknown) => thrown);
  if (!(error instanceof PeerRequestError)) return undefined;
  // An error with a reason code came from the node itself, so the node is running but has not joined a cluster yet.
  return error.reason === undefined || error.reason === "NOT_GRPC" ? error.message : undefined;
}

/** Logs why the cluster has not formed. The nodes never start at the same moment, so a brief problem is ignored. */
async function logBootstrapProblems({ replica, signal, log }: Bootstrap): Promise<never> {
  const logThrottle = new LogThrottle();
  for (let previous: string | undefined; ; await sleep(2 * pollMs, undefined, { signal })) {
    const problem = replica.status().bootstrapProblem;
    if (problem !== undefined && problem === previous && logThrottle.shouldLog(problem)) log.warn(problem);
    previous = problem;
  }
}

/** Warns once if this node is not reachable at its URL in `--initial-cluster`. */
async function warnIfListedUrlIsWrong(bootstrap: Bootstrap): Promise<void> {
  const { replica, options, address, log, signal } = bootstrap;
  const listens = formatUrl(options.listen);
  // The request could then fail only because the node is busy.
  if (address === listens) return;
  const found = await new PeerClient(address, bootstrap).status().catch((error: unknown) => error as Error);
  // The cluster formed first, which cancelled the request.
  if (signal.aborted) return;
  if (!(found instanceof Error) && found.storeId === replica.status().store) return;
  const who = found instanceof Error ? found.message : `${address} is node ${found.header?.member ?? ""}`;
  const url = isWildcard(options.listen) ? "URL" : listens;
  log.warn(
    `--initial-cluster lists ${options.name} at ${address}, but this node is not reachable there: ${who}. It listens on ` +
      `${listens}: set ${options.name}=${url} in --initial-cluster on every node, or change this node's --listen-url`,
  );
}

/**
 * Warns once if the cluster of `--initial-cluster` already runs without this node, as after its replacement. The node
 * keeps waiting, so that the command in the warning adds it without a restart.
 */
async function warnIfFormedWithout(
  peers: readonly PeerClient[],
  others: readonly Target[],
  bootstrap: Bootstrap,
): Promise<void> {
  const { options, address, replica, signal, log } = bootstrap;
  for (;;) {
    const listings = await Promise.all(peers.map((peer) => checkMemberList(peer, bootstrap)));
    const urls = others.filter((_, index) => listings[index] !== undefined).map((other) => other.address);
    if (urls.length > 0 && replica.status().stage.kind === "blank") {
      const { name } = options;
      const target = `--peer-urls ${address} --endpoints ${urls.join(",")}`;
      const replaceHint = listings.includes("absent")
        ? ""
        : `, or \`quorate member replace ${name} ${name} ${target}\` if it is still listed`;
      log.warn(
        `the cluster of --initial-cluster is already running without this store; to add ${name} as a voter, run ` +
          `\`quorate member add ${name} ${target}\`${replaceHint}. To make it a standby, restart it with ` +
          `--role standby --join ${urls.join(",")} instead of --initial-cluster`,
      );
      return;
    }
    await sleep(pollMs, undefined, { signal });
  }
}

/**
 * Returns "absent" if the peer's running cluster does not list this node, and "hidden" if its member list requires
 * authentication. Returns undefined otherwise.
 */
async function checkMemberList(peer: PeerClient, bootstrap: Bootstrap): Promise<"absent" | "hidden" | undefined> {
  try {
    if ((await peer.status()).stage !== "member") return undefined;
    return listingStatusOf(await peer.members(), nodeIdentityOf(bootstrap)).kind === "unknown" ? "absent" : undefined;
  } catch (error) {
    if (!(error instanceof PeerRequestError)) throw error;
    // Authentication can only be enabled after the bootstrap.
    return error.reason === "UNAUTHENTICATED" ? "hidden" : undefined;
  }
}
