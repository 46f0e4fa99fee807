import type { Client } from "@quorate/client";
import { type Log, openLog } from "@quorate/log";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, randomCallOptions, classifyFailure } from "../context.ts";
import { sleep } from "../globals.ts";

/** Appends unique events to one log, while a consumer reads them and trims what it has read. */
export class LogWorkload {
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #logs = new WeakMap<Client, Log<number>>();
  /** The position of each event, and the event at each position, as reported to the producers and the consumer. */
  readonly #positions = new Map<number, number>();
  readonly #events = new Map<number, number>();
  readonly #acknowledged = new Set<number>();
  readonly #notApplied = new Set<number>();
  readonly #consumed = new Set<number>();
  #lastEvent = 0;
  #highestAcknowledged = -1;
  /** The consumer has read every event before this position. */
  #next = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("log workload");
  }

  async produce(process: ClientProcess): Promise<void> {
    const { isOver, count } = this.#context;
    while (!isOver()) {
      await sleep(this.#stream.between(0, 40));
      const [event, floor] = [++this.#lastEvent, this.#highestAcknowledged];
      try {
        const { position } = await this.#logOf(process).append(
          [event],
          randomCallOptions(this.#context, this.#stream, process),
        );
        count("log append");
        this.#acknowledged.add(event);
        this.#highestAcknowledged = Math.max(this.#highestAcknowledged, position);
        this.#recordPosition(event, position);
        if (position <= floor)
          this.#context.report(
            "appends are ordered",
            "R16",
            `event ${event} got position ${position} after ${floor} was acknowledged`,
          );
      } catch (error) {
        if (classifyFailure(this.#context, error) === "not-applied") this.#notApplied.add(event);
      }
    }
  }

  async consume(process: ClientProcess): Promise<void> {
    while (!this.#context.isOver()) {
      await sleep(this.#stream.between(0, 40));
      if (!(await this.#read(process)) || !this.#stream.chance(0.7)) continue;
      await this.#logOf(process)
        .trim(this.#next, randomCallOptions(this.#context, this.#stream, process))
        .catch((error: unknown) => classifyFailure(this.#context, error));
    }
  }

  /** Reads the rest of the log, and compares what the consumer read with the results that the producers received. */
  async check(process: ClientProcess): Promise<void> {
    while (!(await this.#read(process))) await sleep(100);
    for (const event of this.#acknowledged) {
      if (!this.#consumed.has(event))
        this.#context.report("no acknowledged append is lost", "R16", `event ${event} was never read`);
    }
    for (const event of this.#notApplied) {
      if (this.#consumed.has(event))
        this.#context.report("a call reported as not applied has no effect", "R16", `event ${event} is in the log`);
    }
  }

  /** Reads to the end of the log. Resolves with false if the read failed. */
  async #read(process: ClientProcess): Promise<boolean> {
    try {
      const log = this.#logOf(process);
      const { end } = await log.bounds();
      for await (const { event, position } of log.read({ from: this.#next })) {
        this.#recordPosition(event, position);
        this.#consumed.add(event);
        this.#next = position + 1;
      }
      // Only a trim at the end of the log deletes the last batch.
      this.#next = Math.max(this.#next, end);
      return true;
    } catch (error) {
      classifyFailure(this.#context, error);
      return false;
    }
  }

  #recordPosition(event: number, position: number): void {
    const [knownPosition = position, knownEvent = event] = [this.#positions.get(event), this.#events.get(position)];
    if (knownPosition !== position) {
      this.#context.report(
        "an append happens at most once",
        "R16",
        `event ${event} is at positions ${knownPosition} and ${position}`,
      );
    } else if (knownEvent !== event) {
      this.#context.report(
        "a log position has one event",
        "R16",
        `position ${position} has events ${knownEvent} and ${event}`,
      );
    }
    this.#positions.set(event, position);
    this.#events.set(position, event);
  }

  #logOf({ client }: ClientProcess): Log<number> {
    return this.#logs.getOrInsertComputed(client, () => openLog<number>(client, "events"));
  }
}
