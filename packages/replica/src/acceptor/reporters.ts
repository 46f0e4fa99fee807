import type { Configuration } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import type { Ballots } from "./ballots.ts";
import type { Refusal } from "../api/frame.ts";
import type { Observer } from "../api/ports.ts";

/** Where absurd counters and unfit configurations from peers are reported. */
export interface Reporters {
  readonly ballots: Ballots;
  readonly observe: Observer;
}

/** Refuses and reports a configuration of `epoch` that does not follow the adopted one (R3). */
export function unfitLink({ observe }: Reporters, epoch: number, adopted: Configuration | undefined): Refusal {
  const place = adopted === undefined ? "the first configuration received" : `${adopted.id} of epoch ${adopted.epoch}`;
  const detail = `the configuration received for epoch ${epoch} is not a successor of ${place}`;
  observe({ kind: "unfit-link", epoch, detail });
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** Refuses a ballot whose counter is absurd; follows any other (R20). */
export function absurdity({ ballots }: Pick<Reporters, "ballots">, ballot: Ballot): Refusal | undefined {
  if (ballots.meet(ballot)) return undefined;
  return {
    kind: "refused",
    why: "absurd-counter",
    detail: `ballot counter ${ballot.counter} is implausibly high and was rejected`,
  };
}
