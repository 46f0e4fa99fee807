import { type ConfigurationEntry, type Member, type ProbeResponse, membersOf } from "@quorate/membership";
import { waitForCallback } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { ControlBody, FencedBody, ResponseBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { Exchange } from "../peers/exchange.ts";

/** The components with which {@link sendToMembers} sends a request. */
export interface Requester {
  readonly exchange: Pick<Exchange, "request">;
  readonly currentConfiguration: Pick<CurrentConfiguration, "context">;
  readonly clock: Clock;
}

/**
 * Sends a request to members in the current configuration, and passes each response to `resultOf`. Resolves with its
 * first result that is not undefined, or with undefined after `timeoutMs`.
 */
export function sendToMembers<Result>(
  { exchange, currentConfiguration, clock }: Requester,
  members: readonly Member[],
  body: FencedBody | ControlBody,
  timeoutMs: number,
  resultOf: (response: ResponseBody, store: StoreId) => Result | undefined,
): Promise<Result | undefined> {
  return waitForCallback<Result>(clock, timeoutMs, (resolve) =>
    exchange.request(members, currentConfiguration.context(), body, (store, response) => {
      const result = resultOf(response, store);
      if (result !== undefined) resolve(result);
    }),
  );
}

/** Sends one probe. Resolves with the response, or with undefined at the deadline. */
export function probeAddress(
  { exchange, peers, clock }: Dependencies,
  address: string,
  deadline: number,
): Promise<ProbeResponse | undefined> {
  return waitForCallback<ProbeResponse>(clock, deadline - clock.now(), (resolve) =>
    exchange.sendToAddress(address, { kind: "probe" }, (_, body) => {
      if (body.kind !== "probed") return;
      // Both values come from the header of the frame that carried this response.
      const [process, isFull] = [peers.processOf(body.answer.store), peers.isFull(body.answer.store)];
      resolve({ ...body.answer, ...(process && { process }), ...(isFull && { isFull }) });
    }),
  );
}

interface AdoptionOptions extends Pick<Dependencies, "self" | "currentConfiguration"> {
  readonly exchange: Pick<Exchange, "notify">;
}

/** Makes all members, including this node, adopt a configuration that has the same members. */
export async function adoptOnAllMembers(
  { self, currentConfiguration, exchange }: AdoptionOptions,
  entry: ConfigurationEntry,
): Promise<void> {
  // Include the previous history entry, which a member may be missing.
  const links = currentConfiguration.adopted === undefined ? [entry] : [currentConfiguration.adopted, entry];
  for (const member of membersOf(entry.configuration)) {
    if (member.store !== self) exchange.notify(member, currentConfiguration.context(), { kind: "adopt", links });
  }
  await currentConfiguration.adopt([entry]);
}

type Options = Pick<Dependencies, "self" | "clock" | "roundMs" | "exchange" | "peers" | "currentConfiguration">;

/**
 * Makes a round trip to the other members before a stop, so that each side knows the other's last batch (R19). A
 * proposer sends its accepts before its own sync, and would otherwise report that batch only with its next poll.
 */
export async function exchangeBatchNumbers(options: Options, deadline: number): Promise<void> {
  const { self, clock, roundMs, peers, currentConfiguration } = options;
  const { configuration } = currentConfiguration;
  const others = (configuration === undefined ? [] : membersOf(configuration)).filter(
    ({ store }) => store !== self && peers.lastFrameAtMs(store) !== undefined,
  );
  if (others.length === 0 || clock.now() >= deadline) return;
  const pending = new Set(others.map(({ store }) => store));
  // A member that is down must not delay the stop for long.
  const timeoutMs = Math.min(roundMs / 2, deadline - clock.now());
  await sendToMembers(options, others, { kind: "read", key: configurationKey }, timeoutMs, (_, store) =>
    pending.delete(store) && pending.size === 0 ? true : undefined,
  );
}
