import { Counter, Gauge, type Registry } from "prom-client";
import type { Watchers } from "../services/watch/watchers.ts";

/** What is counted of those who watch; read at the time of a scrape. */
export type WatchCounts = Pick<Watchers, "streams" | "watches" | "events" | "resyncs">;

const none: WatchCounts = { streams: 0, watches: 0, events: 0, resyncs: 0 };

export function addWatchMetrics(registry: Registry, counts: WatchCounts = none): void {
  gauge("quorate_watch_streams", "Open streams that tell of watches", () => counts.streams);
  gauge("quorate_watch_watchers", "Watches of clients", () => counts.watches);
  counter("quorate_watch_events_total", "Puts and deletes told to them", () => counts.events);
  counter("quorate_watch_resyncs_total", "Watches that were told everything again", () => counts.resyncs);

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
