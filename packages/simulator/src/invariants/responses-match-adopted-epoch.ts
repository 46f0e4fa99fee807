import type { Frame } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { isRegisterResponse } from "./register-response.ts";

/**
 * R2, R5: a store responds about its registers only in the epoch that it has durably adopted. It serves neither a
 * request that arrived after it adopted a later epoch, nor a page of an epoch that it has not adopted yet.
 */
export function responsesMatchAdoptedEpoch(): Invariant {
  /** Requests that reached a store in a later epoch, by sender, attempt and store. */
  const late = new Set<string>();
  /**
   * Frames that arrived before their store adopted a later epoch, with that store. Their requests may still be answered
   * after the adoption.
   */
  const inTime = new WeakMap<Frame, StoreId>();
  /**
   * Heartbeats that arrived before their store adopted a later epoch. They reuse one attempt number, so a response may
   * belong to any of them.
   */
  const heartbeats = new Set<string>();
  return {
    name: "answers belong to the adopted epoch",
    rule: "R2, R5",
    onArrived: (frame, { id, configuration }) => {
      const { from, epoch, messages } = frame;
      if (epoch >= (configuration?.epoch ?? 0)) {
        for (const { body, attempt } of messages) {
          if (body.kind === "read" && body.key === configurationKey) heartbeats.add(`${from.process} ${attempt} ${id}`);
        }
        return void inTime.set(frame, id);
      }
      // A duplicate of a frame that was already processed, in the same batch as the adoption (R4).
      if (inTime.get(frame) === id) return;
      for (const { kind, attempt, body } of messages) {
        const request = `${from.process} ${attempt} ${id}${renewalOf(body)}`;
        if (kind === "question" && !heartbeats.has(request)) late.add(request);
      }
    },
    onSent: ({ from, epoch, messages }, observer) => {
      const adopted = observer.stores.get(from.store)?.configuration?.epoch ?? 0;
      for (const message of messages) {
        if (!isRegisterResponse(message)) continue;
        // Data saved for a backup snapshot belongs to the snapshot's epoch, regardless of the current one (R25).
        if (observer.questionOf(message.process, message.attempt)?.kind === "cut") continue;
        const isLate = late.has(`${message.process} ${message.attempt} ${from.store}${renewalOf(message.body)}`);
        if (epoch > adopted || isLate)
          return `${from.node} responded ${message.body.kind} for epoch ${epoch}, but its adopted epoch is ${adopted}`;
      }
      return undefined;
    },
  };
}

/** The renewals of a subscription share one attempt number, and each notification names the last one served. */
function renewalOf(body: Frame["messages"][number]["body"]): string {
  return body.kind === "follow" || body.kind === "told" ? ` ${body.number}` : "";
}
