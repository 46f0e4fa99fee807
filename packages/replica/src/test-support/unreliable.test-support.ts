import { sleep } from "@quorate/primitives";
import type { AcceptorStore, Clock, Random, Transport } from "../api/ports.ts";
import { wrapConnections } from "./latency.test-support.ts";

/** The fault rates and delays of the network and the disk. A test may change them while it runs. */
export interface FaultRates {
  lossPercent: number;
  repeatPercent: number;
  delayMsMax: number;
  syncMsMax: number;
}

/** Wraps a transport so that it drops, duplicates, delays and reorders frames. */
export function unreliableTransport(
  transport: Transport,
  { clock, random, faults }: { readonly clock: Clock; readonly random: Random; readonly faults: FaultRates },
): Transport {
  const hasFault = (percent: number) => random.uint32() % 100 < percent;
  return wrapConnections(transport, (connection) => (frame) => {
    if (hasFault(faults.lossPercent)) return;
    const copies = hasFault(faults.repeatPercent) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      clock.after(random.uint32() % (faults.delayMsMax + 1), () => connection.send(frame));
    }
  });
}

/**
 * Wraps a store so that its syncs take a random time. If the process dies during a sync, the batch may or may not be
 * lost.
 */
export function slowStore(
  store: AcceptorStore,
  { clock, random, faults }: { readonly clock: Clock; readonly random: Random; readonly faults: FaultRates },
): AcceptorStore {
  const pause = () => sleep(clock, random.uint32() % (faults.syncMsMax + 1));
  return {
    open: () => store.open(),
    get: (keys) => store.get(keys),
    list: (after, entriesMax, bytesMax) => store.list(after, entriesMax, bytesMax),
    write: async (batch) => {
      await pause();
      const sequence = await store.write(batch);
      await pause();
      return sequence;
    },
    erase: () => store.erase(),
    close: () => store.close(),
  };
}
