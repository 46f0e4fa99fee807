import { decodeState } from "@quorate/machine";
import type { WatchEvent } from "@quorate/replica";
import { instancePrefix } from "../../store/base/instance-register.ts";
import {
  type DecodedEvent,
  type Subscription,
  type WatchContext,
  type WatchRequest,
  watchRegisters,
} from "../../store/watch/watch.ts";
import { migratedPayload, requireMachine } from "../instances/execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import { finalResultOf } from "../transitions/final-result.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import { encodeTag } from "../transitions/tag.ts";
import { instanceFilter, resultFilter } from "./instance-filter.ts";
import { repeatAfterReload } from "./repeat-after-reload.ts";

/** Starts a watch of the states of a machine's instances, without permission checks. Throws a ServiceError. */
export function watchInstances(node: MachineContext & WatchContext, request: WatchRequest): Subscription {
  const machine = requireMachine(node, request.machine ?? "");
  const namespace = instancePrefix(machine.name);
  const isWait = request.results === true && request.name !== undefined;
  return watchRegisters(node, request, {
    namespace,
    field: "id",
    filter: request.results === true ? resultFilter : instanceFilter,
    wrap: isWait ? (source) => repeatAfterReload(source, node.code, machine.name) : undefined,
    decode: (event) => withMigratedState(node, machine, namespace, event),
  });
}

/** Replaces the payload with the state as a read would return it, including migration. */
async function withMigratedState(
  node: MachineContext,
  machine: HostedMachine,
  namespace: string,
  event: WatchEvent,
): Promise<DecodedEvent> {
  if (event.kind !== "put") return event;
  const result = finalResultOf(event.current);
  const stored = result
    ? { payload: Buffer.from(result.state), tag: encodeTag({ version: result.version }) }
    : event.current;
  const payload = await migratedPayload(node, machine, event.key.slice(namespace.length), stored);
  const state = Buffer.from(JSON.stringify(decodeState(machine, payload)));
  return { ...event, current: { ...event.current, payload: state }, ...(result && { outputJson: result.output }) };
}
