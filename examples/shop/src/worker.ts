import { connect } from "@quorate/client";
import { type Mailer, type Payments, orderHandlers } from "./handlers.ts";
import { httpPayments } from "./http-payments.ts";
import { order } from "./shop.ts";

// Runs the effects of orders until it is interrupted. Any number of workers can run.

// These print instead of calling a payment provider and a mail server.
const printedPayments: Payments = {
  async charge(card, cents, idempotencyKey) {
    console.log(`charge ${cents} cents to ${card}`);
    return card === "declined" ? undefined : `charge-${idempotencyKey}`;
  },
};
const mailer: Mailer = { send: async (to, subject) => console.log(`mail to ${to}: ${subject}`) };

const paymentsUrl = process.env["PAYMENTS_URL"];
const payments = paymentsUrl ? httpPayments(new URL(paymentsUrl)) : printedPayments;

const client = connect({ endpoints: (process.env["QUORATE_ENDPOINTS"] ?? "http://127.0.0.1:4270").split(",") });
const worker = client.work(order, orderHandlers(payments, mailer));
const stop = (): void => void worker.close().finally(() => client.close());
process.once("SIGINT", stop).once("SIGTERM", stop);
