import { BoundedMap } from "@quorate/primitives";
import type { ReplicaStatus } from "@quorate/replica";
import type { Hello, TransportEvent } from "@quorate/transport-grpc";
import type { Logger } from "../base/log.ts";
import { LogThrottle } from "../base/log-throttle.ts";

/** Anyone can claim to be a node, so the memory for callers is bounded. A cluster has fewer members. */
const callersMax = 64;

/** A rejected caller retries several times within this interval. */
const rejectionMs = 10_000;

/** What `doctor` shows. */
interface Warning {
  readonly found: string;
  readonly todo: string;
}

const todo =
  "if this node has lost its data directory, it serves a second cluster: stop all members of that, and replace this " +
  "node in the first; if the caller's cluster is obsolete, stop its members";

/**
 * Reports the members of other clusters that connect to this node. A cluster that has grown or requires authentication
 * cannot tell whether it is the second one, so only the operator can decide which to stop (R56).
 */
export class ForeignCallers {
  readonly #status: () => ReplicaStatus | undefined;
  readonly #log: Logger;
  readonly #throttle = new LogThrottle();
  /** The callers by socket address. One with an open stream has no end time. */
  readonly #callers = new BoundedMap<string, { readonly hello: Hello; readonly untilMs: number }>(callersMax);

  constructor(status: () => ReplicaStatus | undefined, log: Logger) {
    this.#status = status;
    this.#log = log;
  }

  observe(event: TransportEvent): void {
    if (!("direction" in event) || event.direction !== "incoming") return;
    if (event.kind === "peer-down") return void this.#callers.delete(event.address);
    const { hello, address } = event;
    if (hello === undefined) return;
    const untilMs = event.kind === "peer-up" ? Number.POSITIVE_INFINITY : performance.now() + rejectionMs;
    this.#callers.set(address, { hello, untilMs });
    if (this.#isForeign(hello) && this.#throttle.shouldLog(todo)) this.#log.warn(`${describe(hello)}; ${todo}`);
  }

  /** Returns one warning for each other cluster that is calling. */
  warnings(): readonly Warning[] {
    const callers = [...this.#callers.values()].filter(({ untilMs }) => untilMs > performance.now());
    const byCluster = new Map(callers.map(({ hello }) => [hello.cluster, hello]));
    return [...byCluster.values()]
      .filter((hello) => this.#isForeign(hello))
      .map((hello) => ({ found: describe(hello), todo }));
  }

  /** The members of a cluster that this one has replaced by a restore are told so. */
  #isForeign({ cluster }: Hello): boolean {
    const own = this.#status();
    return (
      own?.stage.kind === "member" && Boolean(cluster) && cluster !== own.cluster && cluster !== own.origin?.cluster
    );
  }
}

/** The names come from an untrusted caller, so they are cut and quoted. */
function describe({ node, cluster = "" }: Hello): string {
  const quote = (name: string): string => JSON.stringify(name.slice(0, 64));
  return `node ${quote(node)} of another cluster, ${quote(cluster)}, calls this node's address`;
}
