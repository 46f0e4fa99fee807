import type { services as definitions } from "@quorate/protos/codecs";
import type { RequestContext, Services } from "../../assembly/services.ts";
import { currentMembership, describeMembers, headerOf, requireMembership } from "../../cluster/header.ts";
import { anyUser, requirePermission } from "../../store/auth/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { ResponseOf, Stream, StreamOperation } from "../operation.ts";
import { headerIfReady } from "./header.ts";

type Response = ResponseOf<typeof definitions.Cluster.MemberWatch>;

/** How often the epoch is checked. One timer serves all streams. */
const checkMs = 100;

interface Watch {
  readonly context: RequestContext;
  readonly stream: Stream<never, Response>;
  readonly ending: PromiseWithResolvers<void>;
  sentEpoch: number;
}

/** Serves `Cluster.MemberWatch`, through which an idle client learns of new members before the old ones stop. */
export class MemberWatches {
  readonly operation: StreamOperation<unknown, never, Response> = {
    permission: () => anyUser,
    isLocal: () => true,
    serve: (context, _, stream) => this.#serve(context, stream),
  };
  readonly #services: Services;
  readonly #watches = new Set<Watch>();
  #cancelCheck: (() => void) | undefined;
  #isDraining = false;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Sends the latest members, and ends all current and future streams. */
  drain(): void {
    this.#isDraining = true;
    if (this.#watches.size > 0) this.#check();
  }

  async #serve(context: RequestContext, stream: Stream<never, Response>): Promise<void> {
    const { heap, name } = context;
    requireMembership(context);
    // These streams share the memory of sessions, and no request depends on them.
    if (2 * heap.sessionUsage.bytes > heap.sessionUsage.bytesMax)
      throw new ServiceError("OVERLOADED", `${name} has no memory for another watch of the members; retry later`);
    const watch: Watch = { context, stream, ending: Promise.withResolvers(), sentEpoch: 0 };
    this.#watches.add(watch);
    stream.onClose(watch.ending.resolve);
    this.#update(watch, currentMembership(context).epoch, this.#reasonToEnd());
    this.#cancelCheck ??= context.clock.after(checkMs, () => this.#check());
    try {
      await watch.ending.promise;
    } finally {
      this.#watches.delete(watch);
    }
  }

  #check(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    if (this.#watches.size === 0) return;
    const [epoch, reasonToEnd] = [headerIfReady(this.#services)?.epoch ?? 0, this.#reasonToEnd()];
    for (const watch of this.#watches) this.#update(watch, epoch, reasonToEnd);
    if (!this.#isDraining) this.#cancelCheck = this.#services.clock.after(checkMs, () => this.#check());
  }

  #update(watch: Watch, epoch: number, reasonToEnd: ServiceError | undefined): void {
    const { context, stream, ending } = watch;
    try {
      if (watch.sentEpoch < epoch && stream.unsent === 0) {
        requirePermission(context, "member watch", anyUser);
        stream.write({ header: headerOf(context), ...describeMembers(context) });
        watch.sentEpoch = epoch;
      }
      if (reasonToEnd !== undefined) ending.reject(reasonToEnd);
    } catch (error) {
      ending.reject(error);
    }
  }

  /** Why this node will not learn of further changes, if that is so. */
  #reasonToEnd(): ServiceError | undefined {
    const { name, role } = this.#services;
    if (this.#isDraining) return new ServiceError("DRAINING", `${name} is shutting down`);
    return role.current === undefined ? new ServiceError("NOT_A_MEMBER", `${name} is not a member`) : undefined;
  }
}
