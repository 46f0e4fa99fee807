import { expect, it } from "vitest";
import type { Context, OnResponse } from "../peers/exchange.ts";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Fetch, type FetchOptions } from "./fetch.ts";

it("R54: a request is sent again only after its store has answered a later request", async () => {
  const [clock, member] = [createManualClock(), memberOf("b")];
  const [sent, listeners] = [[] as string[], new Set<OnResponse>()];
  let queueMovedAtMs = 0;
  const options: FetchOptions = {
    clock,
    peers: { queueMovedAtMs: () => queueMovedAtMs },
    exchange: {
      lastAttempt: 0,
      waits: new Set(),
      notify: (_, __, { kind }) => void sent.push(kind),
      request: (_, __, { kind }, onResponse) => {
        const listener: OnResponse = (store, body) => onResponse(store, body);
        sent.push(kind);
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
  };
  const fetch = new Fetch(options, {} as Context, { waitMs: 100, extend: () => 100 });
  fetch.ask([member], { kind: "release", epoch: 1 });
  await clock.advance(250);
  queueMovedAtMs = Number.NEGATIVE_INFINITY;
  await clock.advance(100);
  expect(sent).toEqual(["release", "probe", "probe", "release"]);
  expect([...options.exchange.waits]).toEqual([fetch]);
  // The response to the first attempt still counts.
  [...listeners][0]?.(member.store, { kind: "released" });
  expect([[...(await fetch.ended).keys()], listeners.size, options.exchange.waits.size]).toEqual([
    [member.store],
    0,
    0,
  ]);
});
