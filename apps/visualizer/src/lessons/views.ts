import { type General, type Operation, slotsOf } from "../world/index.ts";
import type { LessonView } from "./types.ts";

/** The general (a proposer) with this name. Lessons refer only to generals that exist. */
export function generalOf({ world }: LessonView, name: string): General {
  const found = world.generals.find((general) => general.name === name);
  if (found === undefined) throw new Error(`there is no general ${name}`);
  return found;
}

/** Whether a proposer has broadcast at least `times` requests for the given handler, such as `promise` or `accept`. */
export function hasSentRequests(view: LessonView, name: string, handler: string, times = 1): boolean {
  const index = view.world.generals.indexOf(generalOf(view, name));
  const attempts = new Set(
    view.events.flatMap((each) =>
      each.kind === "sent" && each.message.from === name && each.message.handler === handler
        ? [each.message.attempt]
        : [],
    ),
  );
  return index >= 0 && attempts.size >= times;
}

/** The number of a proposer's requests that ended with the given outcome: quorum, rejection or timeout. */
export function countOutcomes(
  view: LessonView,
  name: string,
  handler: string,
  as: "quorum" | "refused" | "gave-up",
): number {
  const index = view.world.generals.indexOf(generalOf(view, name));
  return view.events.filter(
    (each) => each.kind === "decided" && each.general === index && each.handler === handler && each.as === as,
  ).length;
}

/** Whether the program of the named client has finished. */
export function hasEnded(view: LessonView, name: string): boolean {
  return generalOf(view, name).phase === "ended";
}

/** The named client's operations that returned a result other than "unknown". */
export function completedOperations(view: LessonView, name: string): readonly Operation[] {
  const index = view.world.generals.indexOf(generalOf(view, name));
  return view.world.operations.filter(
    ({ general, returned, result }) => general === index && returned !== undefined && result !== "unknown",
  );
}

/** The value stored under `name` on an acceptor's disk. */
export function readDisk({ world }: LessonView, acceptor: string, name: string): unknown {
  const found = world.acceptors.find((each) => each.name === acceptor);
  return found && slotsOf(found.disk)[name];
}

/** The number of requests for a handler that were delivered from one process to another. */
export function countDelivered({ events }: LessonView, handler: string, from: string, to: string): number {
  return events.filter(
    (each) =>
      each.kind === "delivered" &&
      each.message.kind === "request" &&
      each.message.handler === handler &&
      each.message.from === from &&
      each.message.to === to,
  ).length;
}
