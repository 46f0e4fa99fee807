import { levelOf } from "@quorate/membership";
import { internalBytesMax } from "../base/limits.ts";
import type { KvContext } from "../kv/kv.ts";

/** Below this format level, a member may apply its value limit to leases and locks, and could not rewrite a larger one. */
const internalLimitLevel = 5;

/** The size up to which the register of a lease or lock may grow. */
export function registerBytesMax({ replica, valueBytesMax }: KvContext): number {
  if (valueBytesMax >= internalBytesMax) return valueBytesMax;
  const { configuration } = replica().status();
  return configuration !== undefined && levelOf(configuration) >= internalLimitLevel ? internalBytesMax : valueBytesMax;
}
