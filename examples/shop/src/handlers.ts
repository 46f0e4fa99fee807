import { type EffectHandlers, reject } from "@quorate/machine";
import type { order } from "./shop.ts";

/** The provider's "429 Too Many Requests". A worker uses an error's `retryAfterMs` as the delay before the retry. */
export class RateLimitError extends Error {
  readonly retryAfterMs: number;

  constructor(retryAfterSeconds: number) {
    super("the payment provider is busy");
    this.retryAfterMs = retryAfterSeconds * 1_000;
  }
}

/** A payment provider. It makes one charge for all requests with the same idempotency key. */
export interface Payments {
  /** Resolves with the ID of the charge, or with undefined if the card is declined. May throw a `RateLimitError`. */
  charge(card: string, cents: number, idempotencyKey: string, signal: AbortSignal): Promise<string | undefined>;
}

export interface Mailer {
  send(to: string, subject: string): Promise<void>;
}

/** The side effects of an order. A handler runs at least once: again if it throws or if its worker crashes. */
export function orderHandlers(payments: Payments, mailer: Mailer): EffectHandlers<typeof order> {
  return {
    async charge({ card, cents }, { effectId, signal }) {
      // The effect ID is the same in every attempt, so a retry cannot charge the card twice.
      const chargeId = await payments.charge(card, cents, effectId, signal);
      // Unlike a thrown error, a rejection is not retried.
      if (chargeId === undefined) reject("DECLINED", {}, "the card was declined");
      return { chargeId };
    },
    // A rare duplicate mail does no harm.
    email: ({ to, subject }) => mailer.send(to, subject),
  };
}
