import { type ChangeRequest, type Configuration, type Progress } from "@quorate/membership";
import { changeOnce } from "@quorate/replica/internal";
import type { ActorOptions } from "./cluster.ts";
import type { SimNode } from "./world/node.ts";

/** A node that has lost its quorum for good would follow a change forever. */
const followMsMax = 10_000;

/**
 * Requests a membership change from a node as the admin service does, and checks what a success promises. A request
 * with an identity may be repeated on any node (R57).
 */
export async function callChange(options: ActorOptions, node: SimNode, request: ChangeRequest): Promise<void> {
  const { cluster, time, watch } = options;
  const { identity } = request;
  const deadline = Number.POSITIVE_INFINITY;
  const stores = new Map(cluster.nodes.map(({ name, replica }) => [name, replica?.status().store]));
  let last: Progress | undefined;
  let hasCoordinated = false;
  const onProgress = (progress: Progress): void => void (last = progress);
  const returned = await cluster.call(node, (replica) => {
    const start = async (): Promise<Configuration> => {
      const { configuration } = await replica.reconfigure(request, onProgress, deadline);
      hasCoordinated = true;
      return configuration;
    };
    if (identity === undefined) return start();
    const clock = time.clockFor(node.owner, 0);
    const untilMs = clock.now() + followMsMax;
    return changeOnce({ replica, clock, identity, deadline, onProgress, isClosed: () => clock.now() > untilMs }, start);
  });
  if (!hasCoordinated) {
    watch.reach("a retry reported the result of its change");
    return watch.reconfigured(watch.witness.links.get(last?.epoch ?? 0)?.configuration ?? returned);
  }
  watch.reconfigured(returned);
  if (request.replaceWiped !== true || returned.kind !== "stable") return;
  const stale = returned.members.find(
    ({ node: name, store }) =>
      cluster.isLost(store) && (stores.get(name) ?? store) !== store && !last?.silent?.includes(name),
  );
  if (stale !== undefined)
    watch.reportViolation(
      "a wiped member is replaced or reported",
      "R58",
      `${stale.node} has lost its store ${stale.store}`,
    );
}
