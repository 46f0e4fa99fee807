import type { Client } from "@quorate/client";
import { type AnyMachine, defineMachine } from "@quorate/machine";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions } from "../context.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

/** The limit of an instance. */
const effectsMax = 100;
const deadlineMs = 300;
/** One node may sample the time of a transaction, and another check its alarms. */
const clockErrorMs = 100;
const id = "a";

type Auction = {
  /** When the alarm that has not fired yet is due. */
  readonly closesAt: number | null;
  /** The longest time after `closesAt` at which another transition ran. */
  readonly overtakenMs: number;
  readonly results: number;
};

const initial: Auction = { closesAt: null, overtakenMs: 0, results: 0 };

function withLateness(state: Auction, now: number): Auction {
  return { ...state, overtakenMs: Math.max(state.overtakenMs, now - (state.closesAt ?? now)) };
}

/** Opens with all the effects that an instance can hold, and with a deadline that needs space for two more. */
export const auction: AnyMachine = defineMachine({
  name: "auction",
  initial,
  transitions: {
    open: {
      apply: (state, _, { now }) => {
        const invite = {
          type: "mail",
          onDone: "invited",
          timeoutMs: 1_000,
          retry: { attempts: 1_000, maxDelayMs: 1_000 },
        };
        return {
          state: { ...state, closesAt: now + deadlineMs },
          effects: Object.fromEntries(Array.from({ length: effectsMax }, (_, n) => [`invite ${n}`, invite])),
          alarms: { close: { afterMs: deadlineMs, transition: "close" } },
        };
      },
    },
    close: {
      apply: (state) => ({
        state: { ...state, closesAt: null },
        effects: { seller: { type: "notice" }, buyer: { type: "notice" } },
      }),
    },
    bid: { apply: (state, _, { now }) => ({ state: withLateness(state, now) }) },
    relay: { apply: (state, _, { machine }) => ({ state, send: [{ machine, id, transition: "bid" }] }) },
    invited: { apply: (state, _, { now }) => ({ state: { ...withLateness(state, now), results: state.results + 1 } }) },
  },
});

/** Whether a seed runs the workload: those from 76,000,000 to 76,999,999 do. */
export function hasDeadlineWorkload(seed: number): boolean {
  return Math.floor(seed / 1_000_000) === 76;
}

/** Sends calls and messages to a full instance around its deadline. Its worker starts only afterwards. */
export class DeadlineWorkload implements Workload {
  readonly invariant = "a full instance with a due alarm recovers when its effects are completed";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #process: ClientProcess;
  #worker: ReturnType<Client["work"]> | undefined;

  constructor(context: Context, worker: ClientProcess) {
    [this.#context, this.#process] = [context, worker];
    this.#stream = context.simulation.stream.fork("deadline workload");
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    const [stream, own] = [this.#stream, this.#process];
    const classify = (error: unknown): void => void classifyFailure(this.#context, error);
    const open = () => own.client.machine(auction.name, id).execute("open");
    await own.spawn(() => open().catch(classify));
    const bid = async (process: ClientProcess): Promise<void> => {
      await sleep(stream.between(1, 5 * deadlineMs));
      const [instance, transition] = stream.chance(0.3) ? ["agent", "relay"] : [id, "bid"];
      const options = randomCallOptions(this.#context, stream, process);
      await process.client.machine(auction.name, instance).execute(transition, undefined, options).catch(classify);
    };
    const bids = Array.from({ length: 8 }, () => stream.pick(processes)).map((each) => each.spawn(() => bid(each)));
    await own.spawn(() => sleep(4 * deadlineMs));
    const handlers = { mail: () => null, notice: () => null };
    this.#worker = own.spawn(() => own.client.work(auction.name, handlers, { onError: () => {} }));
    await Promise.all(bids);
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    try {
      const { closesAt, overtakenMs, results } = (await client.machine(auction.name, id).get()).state as Auction;
      if (overtakenMs > clockErrorMs)
        this.#context.report(
          "no transition overtakes a due alarm",
          "R76",
          `one ran ${overtakenMs} ms after it was due`,
        );
      if (closesAt !== null) return "the alarm has not fired";
      if (results === effectsMax) this.#context.count("deadline of a full instance kept");
      return results % effectsMax === 0 ? undefined : `only ${results} results were applied`;
    } catch (error) {
      return `a call ended as ${classifyFailure(this.#context, error)}`;
    }
  }

  async stop(): Promise<void> {
    await this.#process.spawn(() => this.#worker?.close().finally(() => this.#process.client.close()));
  }
}
