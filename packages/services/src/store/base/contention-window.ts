import { type PeerChannel, placementTuning } from "@quorate/replica";

/** How long contention on a register is remembered. It spans several transactions, however slow the network is. */
export function contentionWindowMs(peers: Pick<PeerChannel, "placement"> | undefined): number {
  return peers?.placement?.windowMs ?? placementTuning.windowMsMin;
}
