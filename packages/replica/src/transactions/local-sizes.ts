import { withTimeout } from "@quorate/primitives";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface LocalSizesOptions extends Pick<Dependencies, "clock" | "roundMs"> {
  readonly host: Pick<AcceptorHost, "cachedValueSize" | "loadRegister" | "keysPerRead">;
}

/**
 * Whether the values of these keys in the local store total more than `bytesMax`. This is a hint. It reads the disk only
 * if so many keys are uncached that loading them all at once could exhaust the memory.
 */
export function exceedsLocally(
  options: LocalSizesOptions,
  keys: readonly string[],
  bytesMax: number,
): boolean | Promise<boolean> {
  const uncached: string[] = [];
  let bytes = 0;
  for (const key of keys) {
    const size = options.host.cachedValueSize(key);
    if (size === undefined) uncached.push(key);
    else bytes += size;
  }
  if (bytes > bytesMax || uncached.length <= options.host.keysPerRead) return bytes > bytesMax;
  return loadSizes(options, uncached).then(
    (sizes) => [...sizes.values()].reduce((sum, size) => sum + size, bytes) > bytesMax,
  );
}

/**
 * Returns the size of each key's value in the local store. The acceptor loads only a few large values at a time. Those
 * that take longer than a round are omitted, because the other voters can commit while the local disk hangs.
 */
export async function loadSizes(
  { host, clock, roundMs }: LocalSizesOptions,
  keys: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  const load = async (key: string) => sizes.set(key, (await host.loadRegister(key))?.value?.length ?? 0);
  await withTimeout(clock, roundMs, Promise.all(keys.map(load)));
  return sizes;
}
