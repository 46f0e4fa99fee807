import type { ReplicaEvent, Room } from "@quorate/replica";
import type { Logger } from "../base/log.ts";

/** Logs what an operator wants to read of a replica; the rest is for the metrics. */
export function tell(event: ReplicaEvent, log: Logger): void {
  switch (event.kind) {
    case "adopted":
      log.info({ epoch: event.epoch, joint: event.joint }, "adopted a configuration");
      return;
    case "change":
      log.info(`change of members: ${event.detail}`);
      return;
    case "absurd-counter":
      log.error(
        { counter: event.counter, highest: event.highest },
        "refused a ballot counter far above every other (R20)",
      );
      return;
    case "unfit-link":
      log.error({ epoch: event.epoch }, `refused a configuration: ${event.detail} (R3)`);
      return;
    default:
      return;
  }
}

/** Says when the disk is full, and when it is not any more. */
export function tellRoom(room: Room, log: Logger): void {
  if (room === "ample") log.info("there is room on the disk again: this node takes data");
  else if (room === "low") log.warn("the disk is nearly full: this node takes no more data; reads and deletes go on");
  else log.error("the disk is full: this node writes nothing, and answers reads only; make room on the disk");
}
