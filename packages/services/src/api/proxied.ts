import type { SessionOperation } from "@quorate/protos/codecs";
import type { RequestContext } from "../assembly/services.ts";
import type { AccessRule, Call, Operation } from "./operation.ts";
import { Deployment } from "./operations/deployment.ts";
import { Maintenance, registers, status } from "./operations/maintenance.ts";
import { operationFor } from "./operations/session.ts";
import { Standby } from "./operations/standby.ts";

// Decides which operations a node that is not a voter proxies to a voter (G2).

/** A proxied request as a voter has decoded it. */
export interface ReceivedOperation extends Pick<Call, "name" | "idempotencyKey"> {
  readonly operation: Operation<unknown, unknown>;
  readonly input: unknown;
  readonly encode: (output: unknown) => Uint8Array;
}

/** The operations that describe or change the node that receives them. */
const nodeLocalOperations: ReadonlySet<unknown> = new Set([
  Maintenance.Status,
  Maintenance.Examine,
  Maintenance.Inspect,
  registers,
  status,
  Deployment.Status,
  Deployment.Stage,
  Deployment.Activate,
  Deployment.Discard,
  Standby.Heartbeat,
]);

/**
 * Whether this node proxies an operation. A member has a configuration, so it serves the operations that need no quorum
 * itself.
 */
export function isProxied<Input>(
  { role }: Pick<RequestContext, "role">,
  rule: AccessRule<Input>,
  input: Input,
): boolean {
  return (
    role.relays && !nodeLocalOperations.has(rule) && (role.current === "standby" || rule.isLocal?.(input) !== true)
  );
}

/** Passes an operation on to a voter, which authorizes it. Returns undefined if this node must serve it. */
export function proxyToVoter<Input, Output>(
  context: RequestContext,
  operation: Operation<Input, Output>,
  input: Input,
  call: Call,
): Promise<Output> | undefined {
  if (!isProxied(context, operation, input)) return undefined;
  operation.beforeProxying?.(context);
  const { access, caller, relay } = context;
  const send = (task: () => Promise<unknown>) =>
    (access.checkGuard({ caller, call: call.name, required: operation.permission(input) })?.then(task) ??
      task()) as Promise<Output>;
  const relayed = call.toRelayed?.();
  if (relayed !== undefined) return send(() => relay.call(caller, relayed, call, operation.lane === "control"));
  const request = input as SessionOperation | undefined;
  if (request?.kind === undefined || operationFor(request) !== (operation as unknown)) return undefined;
  return send(() => relay.operate(caller, request, call));
}
