import { membersOf } from "@quorate/membership";
import { withTimeout } from "@quorate/primitives";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { configurationKey } from "../encoding/keys.ts";

type Options = Pick<Dependencies, "self" | "clock" | "roundMs" | "exchange" | "peers" | "currentConfiguration">;

/**
 * Makes a round trip to the other members before a stop, so that each side knows the other's last batch (R19). A
 * proposer sends its accepts before its own sync, and would otherwise report that batch only with its next poll.
 */
export async function exchangeBatchNumbers(options: Options, deadline: number): Promise<void> {
  const { self, clock, roundMs, exchange, peers, currentConfiguration } = options;
  const { configuration } = currentConfiguration;
  const others = (configuration === undefined ? [] : membersOf(configuration)).filter(
    ({ store }) => store !== self && peers.lastFrameAtMs(store) !== undefined,
  );
  if (others.length === 0 || clock.now() >= deadline) return;
  const pending = new Set(others.map(({ store }) => store));
  const request = { kind: "read", key: configurationKey } as const;
  let cancel = (): void => {};
  const promise = new Promise<void>((resolve) => {
    cancel = exchange.request(others, currentConfiguration.context(), request, (store) => {
      pending.delete(store);
      if (pending.size === 0) resolve();
    });
  });
  // A member that is down must not delay the stop for long.
  await withTimeout(clock, Math.min(roundMs / 2, deadline - clock.now()), promise);
  cancel();
}
