import { Semaphore, waitForCallback } from "@quorate/primitives";
import type { Ballot, StoreId } from "@quorate/synod";
import { OperationError } from "../api/error.ts";
import type { ResponseBody, ViewBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { timeoutError } from "../operations/errors.ts";
import { snapshotLostError } from "./errors.ts";
import type { OpenLists } from "./open-lists.ts";
import type { ViewPage } from "./view.ts";

export interface RemoteViewsOptions
  extends Pick<
    Dependencies,
    "clock" | "exchange" | "currentConfiguration" | "roundMs" | "limits" | "ignoreOperationError"
  > {
  readonly openLists: Pick<OpenLists, "viewOf" | "finish" | "release">;
}

/** A node that has not answered this many requests, one round timeout apart, is taken for lost. */
const requestsMax = 3;

const concurrentReadsMax = 4;
/** Further requests are dropped, and their senders repeat them. */
const waitingMax = 256;

/** Reads the views of other nodes, and serves this node's to them, so that a client may continue a list anywhere. */
export class RemoteViews {
  readonly #options: RemoteViewsOptions;
  readonly #reads: Semaphore;
  #waiting = 0;

  constructor(options: RemoteViewsOptions) {
    this.#options = options;
    this.#reads = new Semaphore(unsizedReadsMax(options.limits, concurrentReadsMax));
  }

  /** Reads the start of a range from a list that is open on another node. */
  async scan(owner: StoreId, list: string, range: KeyRange, entriesMax: number, deadline: number): Promise<ViewPage> {
    const { clock, exchange, currentConfiguration, roundMs } = this.#options;
    const member = currentConfiguration.memberOf(owner);
    if (member === undefined) throw snapshotLostError("the node that took it cannot be reached");
    const timeoutMs = Math.min(requestsMax * roundMs, deadline - clock.now());
    const response = await waitForCallback<ResponseBody>(clock, timeoutMs, (finish) => {
      const attempt = exchange.openAttempt(member, currentConfiguration.context(), (_, body) => finish(body));
      let cancelRepeat = (): void => {};
      const send = (): void => {
        attempt.send({ kind: "view", list, ...range, entriesMax });
        cancelRepeat = clock.after(roundMs, send);
      };
      send();
      return () => {
        attempt.cancel();
        cancelRepeat();
      };
    });
    if (response === undefined && timeoutMs < roundMs) throw timeoutError("not-applied", false);
    if (response === undefined) throw snapshotLostError("the node that took it does not respond");
    if (response.kind !== "scanned" || response.page.values === undefined) throw snapshotLostError();
    const { keys, ballots, values, end } = response.page;
    const found = keys.map((key, at) => ({ key, ballot: ballots[at] as Ballot, value: values[at] as Uint8Array }));
    return { found, upTo: end };
  }

  /** Tells the owner that the last page has been read. If that is lost, the list expires. */
  finish(owner: StoreId, list: string): void {
    this.#notify(owner, list, undefined);
  }

  /** Tells the owner that the client needs no page any more, by asking for an empty range. */
  release(owner: StoreId, list: string): void {
    this.#notify(owner, list, "");
  }

  #notify(owner: StoreId, list: string, end: string | undefined): void {
    const { exchange, currentConfiguration } = this.#options;
    const member = currentConfiguration.memberOf(owner);
    const body = { kind: "view", list, from: "", end, entriesMax: 0 } as const;
    if (member !== undefined) exchange.notify(member, currentConfiguration.context(), body);
  }

  /** Serves the request of a member. */
  serve({ list, from, end, entriesMax }: ViewBody, respond: (body: ResponseBody) => void): void {
    const { openLists, ignoreOperationError } = this.#options;
    if (entriesMax === 0) return end === undefined ? openLists.finish(list) : openLists.release(list);
    if (this.#waiting >= waitingMax) return;
    this.#waiting++;
    void this.#reads
      .run(async () => await openLists.viewOf(list, { from, end }).scan({ from, end }, entriesMax))
      .then(toResponse, (error: unknown): ResponseBody => {
        ignoreOperationError(error);
        const detail = error instanceof OperationError ? error.message : "the view cannot be read";
        return { kind: "refused", why: "wrong-epoch", detail };
      })
      .then((response) => {
        this.#waiting--;
        respond(response);
      });
  }
}

function toResponse({ found, upTo }: ViewPage): ResponseBody {
  const [keys, ballots] = [found.map(({ key }) => key), found.map(({ ballot }) => ballot)];
  return { kind: "scanned", page: { keys, ballots, values: found.map(({ value }) => value), end: upTo, total: 0 } };
}
