import type { Client } from "@quorate/client";

/**
 * Wraps a promise that the client returned. `isBounded` is false if only another participant can end the wait, so that
 * time must not race ahead for it.
 */
export type Observe = <Result>(call: Promise<Result>, isBounded: boolean) => Promise<Result>;

/** These return long-lived objects, which are passed on as they are. */
const subscriptions = new Set(["watch", "follow", "observe", "work"]);
const unbounded = new Set(["lock", "campaign"]);

/** Returns a client that passes each of its calls, and those of its handles and lists, through `observe`. */
export function observedClient(client: Client, observe: Observe): Client {
  function observed(value: unknown, name: string): unknown {
    if (subscriptions.has(name) || typeof value !== "object" || value === null || Array.isArray(value)) return value;
    if (value instanceof Promise) return observe(value, !unbounded.has(name));
    return new Proxy(value, {
      get(target, key) {
        const member: unknown = Reflect.get(target, key);
        if (typeof member !== "function") return observed(member, String(key));
        return (...args: unknown[]) => observed(member.apply(target, args), String(key));
      },
    });
  }
  return observed(client, "client") as Client;
}
