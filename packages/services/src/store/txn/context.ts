import type { Tracing } from "../base/tracing.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import type { InstanceSteps } from "./plan.ts";
import type { RetryPriorities } from "./priorities.ts";
import type { Router } from "./router.ts";

/** The dependencies of transactions. */
export interface TxnContext extends LeaseContext {
  readonly router: Router;
  readonly priorities: RetryPriorities;
  readonly instanceSteps: InstanceSteps;
  readonly tracing?: Tracing | undefined;
}
