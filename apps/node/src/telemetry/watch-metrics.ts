import { Counter, Gauge, type Registry } from "prom-client";
import type { Watchers } from "@quorate/services/watch/watchers";

/** Watch counters, read on each scrape. */
export type WatchCounts = Pick<Watchers, "streams" | "watches" | "events" | "resyncs">;

const none: WatchCounts = { streams: 0, watches: 0, events: 0, resyncs: 0 };

export function addWatchMetrics(registry: Registry, counts: WatchCounts = none): void {
  gauge("quorate_watch_streams", "Open watch streams", () => counts.streams);
  gauge("quorate_watch_watchers", "Active watches", () => counts.watches);
  counter("quorate_watch_events_total", "Put and delete events sent to watchers", () => counts.events);
  counter("quorate_watch_resyncs_total", "Watches that restarted with the full state", () => counts.resyncs);

  function gauge(name: string, help: string, read: () => number): void {
    new Gauge({
      name,
      help,
      registers: [registry],
      collect() {
        this.set(read());
      },
    });
  }

  function counter(name: string, help: string, read: () => number): void {
    new Counter({
      name,
      help,
      registers: [registry],
      collect() {
        this.reset();
        this.inc(read());
      },
    });
  }
}
