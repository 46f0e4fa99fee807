import type { KeyRange } from "../api/listing.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import { coveringRangeOf } from "./range-index.ts";
import { Streams, type StreamsOptions } from "./streams.ts";

type Listener = Pick<StreamsOptions, "onAcceptReported" | "onReportedUpTo" | "onChange">;

export interface SharedStreamsOptions extends Omit<StreamsOptions, keyof Listener> {
  readonly currentConfiguration: Pick<CurrentConfiguration, "dataQuorumContext" | "onAdopted">;
}

/** One user's access to the subscription. Its range is its own, but it may receive the reports of a wider one. */
export type StreamsShare = Omit<Streams, "restart">;

/** A store keeps one subscription for each node, so watches and lists share one that covers the ranges of both. */
export class SharedStreams {
  readonly #streams: Streams;
  readonly #ranges = new Map<Listener, KeyRange>();

  constructor(options: SharedStreamsOptions) {
    const onChange = (hasGap: boolean): void => {
      for (const listener of this.#ranges.keys()) listener.onChange(hasGap);
    };
    this.#streams = new Streams({
      ...options,
      onAcceptReported: (store, key, ballot) => {
        for (const listener of this.#ranges.keys()) listener.onAcceptReported(store, key, ballot);
      },
      onReportedUpTo: (store, batch) => {
        for (const listener of this.#ranges.keys()) listener.onReportedUpTo?.(store, batch);
      },
      onChange,
    });
    options.currentConfiguration.onAdopted(() => {
      this.#streams.restart();
      onChange(true);
    });
  }

  /** Adds a user, whose listener is called while it has a range. */
  join(listener: Listener): StreamsShare {
    const streams = this.#streams;
    const coverWith = (range: KeyRange | undefined): KeyRange | undefined => {
      if (range === undefined) this.#ranges.delete(listener);
      else this.#ranges.set(listener, range);
      return this.#ranges.size === 0 ? undefined : this.#ranges.values().reduce(coveringRangeOf);
    };
    return {
      subscribe: (range) => streams.subscribe(coverWith(range) ?? range),
      narrow: (range) => streams.narrow(coverWith(range)),
      requestAcknowledgement: () => streams.requestAcknowledgement(),
      runs: (number) => streams.runs(number),
      hasAcknowledged: (store, run, number) => streams.hasAcknowledged(store, run, number),
      hasQuorum: (number) => streams.hasQuorum(number),
      get isQuorumKnown() {
        return streams.isQuorumKnown;
      },
    };
  }
}
