import { z } from "zod";
import { type Payments, RateLimitError } from "./handlers.ts";

const receipt = z.object({ chargeId: z.string() });

/** The default backoff would use up all attempts in the first 15 seconds of an outage. */
const outageRetryMs = 15 * 60_000;

/** A payment service that answers a POST of `{ card, cents }` with `{ chargeId }`, or with 402 if it declines the card. */
export function httpPayments(url: URL): Payments {
  return {
    async charge(card, cents, idempotencyKey, signal) {
      const headers = { "content-type": "application/json", "idempotency-key": idempotencyKey };
      const request = { method: "POST", headers, body: JSON.stringify({ card, cents }), signal };
      const response = await fetch(url, request).catch((error: Error) => {
        throw Object.assign(error, { retryAfterMs: outageRetryMs });
      });
      const body = await response.text();
      if (response.status === 402) return undefined;
      if (response.status === 429) throw new RateLimitError(Number(response.headers.get("retry-after")));
      if (!response.ok) throw new Error(`the payment service responded with status ${response.status}`);
      return receipt.parse(JSON.parse(body)).chargeId;
    },
  };
}
