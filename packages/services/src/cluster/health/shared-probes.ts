import { BoundedMap } from "@quorate/primitives";
import type { Replica } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import type { BaseContext } from "../../store/base/context.ts";

/** The outcome of a probe. After a stall of this process, a timeout says nothing about the target. */
export type ProbeResult = Awaited<ReturnType<NonNullable<Replica["probe"]>>> | "stalled";

interface Target {
  /** The latest response, unless a probe has failed since. */
  reached?: { readonly sentAtMs: number; readonly result: ProbeResult } | undefined;
  /** The fastest response of the store that responded last. Slower ones also waited for a connection or a disk. */
  fastest?: { readonly store: StoreId; readonly ms: number };
  /** The latest probe in flight, by its timeout. */
  readonly pending: Map<number, { readonly deadline: number; readonly result: Promise<ProbeResult> }>;
}

/** More than the members of a joint configuration and the probed standbys. */
const targetsMax = 256;

/**
 * Lets the periodic surveys of all members share this node's probes. A response is reused for a limited time. A timeout
 * is reported only to the surveys that were waiting for it, so that a silence is never older than its report (G6).
 */
export class SharedProbes {
  readonly #node: Pick<BaseContext, "clock" | "replica">;
  readonly #targets = new BoundedMap<string, Target>(targetsMax);

  constructor(node: Pick<BaseContext, "clock" | "replica">) {
    this.#node = node;
  }

  /** Accepts the response to a probe that was sent less than `ageMsMax` ago, or a probe in flight. With 0, it sends a new one. */
  async probe(address: string, timeoutMs: number, ageMsMax: number): Promise<ProbeResult> {
    const nowMs = this.#node.clock.now();
    const target: Target = this.#targets.get(address) ?? { pending: new Map() };
    this.#targets.set(address, target);
    if (target.reached !== undefined && nowMs - target.reached.sentAtMs < ageMsMax) return target.reached.result;
    const pending = target.pending.get(timeoutMs);
    if (ageMsMax > 0 && pending !== undefined && nowMs < pending.deadline) return await pending.result;
    const own = { deadline: nowMs + timeoutMs, result: this.#send(address, target, timeoutMs) };
    target.pending.set(timeoutMs, own);
    try {
      return await own.result;
    } finally {
      if (target.pending.get(timeoutMs) === own) target.pending.delete(timeoutMs);
    }
  }

  /** The round-trip time to a store, if it has responded to a probe at this address. */
  roundTripMsOf({ store, address }: { readonly store: StoreId; readonly address: string }): number | undefined {
    const fastest = this.#targets.get(address)?.fastest;
    return fastest?.store === store ? fastest.ms : undefined;
  }

  /** Whether this node has yet to learn if it reaches a store. Until then, a missing connection proves nothing. */
  isUntried(target: { readonly store: StoreId; readonly address: string }): boolean {
    return this.roundTripMsOf(target) === undefined && !this.isSilent(target.address);
  }

  /** Whether the latest probe of an address has failed. */
  isSilent(address: string): boolean {
    const target = this.#targets.get(address);
    return target !== undefined && "reached" in target && target.reached === undefined;
  }

  async #send(address: string, target: Target, timeoutMs: number): Promise<ProbeResult> {
    const { clock, replica } = this.#node;
    const sentAtMs = clock.now();
    const result = await replica().probe(address, sentAtMs + timeoutMs);
    target.reached = result && { sentAtMs, result };
    if (result !== undefined) {
      const { store } = result;
      const knownMs = this.roundTripMsOf({ store, address }) ?? Number.POSITIVE_INFINITY;
      target.fastest = { store, ms: Math.min(knownMs, clock.now() - sentAtMs) };
    }
    return timeoutMs > 0 && clock.now() > sentAtMs + 1.5 * timeoutMs ? "stalled" : result;
  }
}
