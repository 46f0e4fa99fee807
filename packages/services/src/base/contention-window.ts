import type { PeerChannel } from "@quorate/replica";

const windowMsMin = 1_000;
const windowPhases = 50;

/** How long contention on a register is remembered. It must span several transactions, however slow the network is. */
export function contentionWindowMs(peers: Pick<PeerChannel, "phaseMs"> | undefined): number {
  return Math.max(windowMsMin, windowPhases * (peers?.phaseMs ?? 0));
}
