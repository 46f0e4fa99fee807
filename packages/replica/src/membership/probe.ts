import type { ProbeResponse } from "@quorate/membership";
import type { Clock } from "../api/ports.ts";
import type { Exchange } from "../peers/exchange.ts";
import type { Peers } from "../peers/peers.ts";

/** A probe names no cluster, so that a blank store or a store of another cluster answers it too. */
const anyCluster = { cluster: "", epoch: 0, configuration: "" };

/** Sends one probe. Resolves with the response, or with undefined at the deadline. */
export function probeAddress(
  { exchange, peers }: { exchange: Pick<Exchange, "requestAddress">; peers: Pick<Peers, "isFull" | "processOf"> },
  clock: Clock,
  address: string,
  deadline: number,
): Promise<ProbeResponse | undefined> {
  return new Promise((resolve) => {
    const end = (response?: ProbeResponse): void => {
      cancel();
      cancelRequest();
      resolve(response);
    };
    const cancelRequest = exchange.requestAddress(address, anyCluster, { kind: "probe" }, (_, body) => {
      if (body.kind !== "probed") return;
      // Both values come from the header of the frame that carried this response.
      const [process, isFull] = [peers.processOf(body.answer.store), peers.isFull(body.answer.store)];
      end({ ...body.answer, ...(process && { process }), ...(isFull && { isFull }) });
    });
    const cancel = clock.after(Math.max(0, deadline - clock.now()), () => end());
  });
}
