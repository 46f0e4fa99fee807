import type { LeaseContext } from "../../store/leases/permissions.ts";
import type { MachineContext } from "../transitions/context.ts";
import type { EffectIndex } from "./effect-index.ts";

/** The dependencies of the effect service. */
export interface EffectContext extends MachineContext, LeaseContext {
  readonly effects: EffectIndex;
}
