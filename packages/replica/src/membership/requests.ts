import type { Member, ProbeResponse } from "@quorate/membership";
import { waitForCallback } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import type { ControlBody, FencedBody, ResponseBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import type { Exchange } from "../peers/exchange.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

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
