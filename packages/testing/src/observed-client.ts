import type { Client } from "@quorate/client";
import type { RealIo } from "./real-io.ts";

/**
 * Wraps a promise that the client returned. `isBounded` is false if only another participant can end the wait, so that
 * time must not race ahead for it. `isWait` is true for `waitFor`, during which idle time can be skipped.
 */
export type Observe = <Result>(call: Promise<Result>, isBounded: boolean, isWait: boolean) => Promise<Result>;

/** The client methods that return long-lived objects, which are not wrapped. */
const subscriptions = new Set(["watch", "follow", "observe", "work"]);
const unbounded = new Set(["lock", "campaign"]);

/**
 * Returns a client that passes each of its calls, and those of its handles and lists, through `observe`. Virtual time
 * waits for real I/O in the function of a transaction or an update.
 */
export function wrapClient(client: Client, observe: Observe, realIo: RealIo): Client {
  // Returns the same promise, because the function of a transaction need not await or catch its operations.
  const waitFor: Observe = (operation) => {
    const endWait = realIo.beginWait();
    operation.then(endWait, endWait);
    return operation;
  };
  /** Wraps a callback to track its real I/O. A non-function is passed through, so that the client rejects it. */
  const trackCallback = <Given, Result>(
    callback: (given: Given) => Result,
    wrap: (given: Given) => unknown = (given) => given,
  ) =>
    typeof callback === "function" ? (given: Given) => realIo.track(() => callback(wrap(given) as Given)) : callback;
  const tracking: Pick<Client, "transaction" | "update"> = {
    transaction: (callback, options) => {
      const observedAct = trackCallback(callback, (transaction) => withObserver(transaction, "transaction", waitFor));
      return client.transaction(observedAct, options);
    },
    update: (key, callback, options) => client.update(key, trackCallback(callback), options),
  };
  return withObserver(Object.setPrototypeOf(tracking, client), "client", observe) as Client;
}

/**
 * Wraps a value so that its promises pass through `observe`. `name` is the property or method that produced the value.
 */
function withObserver(value: unknown, name: string, observe: Observe): unknown {
  if (subscriptions.has(name) || typeof value !== "object" || value === null || Array.isArray(value)) return value;
  if (value instanceof Promise) return observe(value, !unbounded.has(name), name === "waitFor");
  return new Proxy(value, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== "function") return withObserver(member, String(key), observe);
      return (...args: unknown[]) => withObserver(member.apply(target, args), String(key), observe);
    },
  });
}
