import type { ReplicaEvent, FreeSpace } from "@quorate/replica";
import type { Logger } from "../base/log.ts";

/** Logs the replica events that matter to an operator; the rest only feed metrics. */
export function logEvent(event: ReplicaEvent, log: Logger): void {
  if (event.kind === "adopted") {
    log.info({ epoch: event.epoch, joint: event.joint }, "adopted a new membership configuration");
  } else if (event.kind === "change") {
    log.info(`membership change: ${event.detail}`);
  } else if (event.kind === "absurd-counter") {
    log.error(
      { counter: event.counter, highest: event.highest },
      "rejected a peer message with an implausibly high ballot counter (Paxos proposal number); the peer may be faulty",
    );
  } else if (event.kind === "unfit-link") {
    log.error({ epoch: event.epoch }, `rejected an invalid membership configuration: ${event.detail} (rule R3)`);
  } else if (event.kind === "error") {
    log.error({ err: event.error }, "unexpected error in the replica");
  }
}

/** Logs changes in free disk space. */
export function logDiskSpace(freeSpace: FreeSpace, log: Logger): void {
  if (freeSpace === "ample") log.info("disk space is available again; this node accepts writes");
  else if (freeSpace === "low")
    log.warn("the disk is nearly full; this node rejects new data, but still serves reads and deletes");
  else log.error("the disk is full; this node serves only reads until disk space is freed");
}
