import { deadlineExceededError, phaseLatencyMs } from "../../store/base/context.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import { keyPrefix } from "../../store/kv/list.ts";
import { delayLimitMs } from "../../store/txn/priorities.ts";
import type { Operation } from "../operation.ts";

type Target = { readonly key: string } | { readonly machine: string; readonly id: string };

/**
 * Makes a write wait for the retried transactions that it would invalidate (R39).
 */
export function afterIntents<Input extends Target, Output>(
  run: Operation<Input, Output>["run"],
): Operation<Input, Output>["run"] {
  return (context, input, call) => {
    if (context.delayedWrites.isIdle) return run(context, input, call);
    const register = "key" in input ? keyPrefix + input.key : instanceRegister(input.machine, input.id);
    const delayMsMax = delayLimitMs(phaseLatencyMs(context), call.deadline - context.clock.now());
    return context.delayedWrites.run(register, delayMsMax, () =>
      call.isClosed() ? Promise.reject(deadlineExceededError()) : run(context, input, call),
    );
  };
}
