import { describe, expect, it } from "vitest";
import { frameGrpcMessage, splitConcurrency } from "./h2load.ts";
import { parseDurationMs, parseH2load, mergeReports } from "./h2load-output.ts";

const h2loadOutput = (counts: string) => `starting benchmark...
Main benchmark duration is over for thread #0. Stopping all clients.

finished in 3.00s, 22778.50 req/s, 1.44MB/s
requests: ${counts}
status codes: 45557 2xx, 0 3xx, 0 4xx, 0 5xx
traffic: 2.87MB (3012475) total, 132.24KB (135410) headers (space savings 94.74%), 2.18MB (2287384) data
                     min         max         mean         sd        +/- sd
time for request:      388us     27.86ms      2.77ms      1.81ms    89.67%
time for connect:        0us         0us         0us         0us     0.00%
req/s           :   22770.27    22770.27    22770.27        0.00   100.00%
`;
const good = "45557 total, 45557 started, 45557 done, 45557 succeeded, 0 failed, 0 errored, 0 timeout";
const bad = "50 total, 50 started, 48 done, 40 succeeded, 3 failed, 4 errored, 2 timeout";

describe("parseH2load", () => {
  it("parses the rate, latencies and counts", () => {
    expect(parseH2load(h2loadOutput(good))).toEqual({
      perSecond: 22_778.5,
      requests: 45_557,
      failed: 0,
      meanMs: 2.77,
      maxMs: 27.86,
    });
  });

  it("counts failed, errored and timed-out requests as failures", () => {
    expect(parseH2load(h2loadOutput(bad))).toMatchObject({ requests: 40, failed: 9 });
  });

  it("throws if the run received no responses", () => {
    const none = "0 total, 0 started, 0 done, 0 succeeded, 0 failed, 0 errored, 0 timeout";
    expect(() => parseH2load(h2loadOutput(none))).toThrow("no responses");
  });

  it("includes h2load's output in the error if it contains no report", () => {
    expect(() => parseH2load("h2load: unrecognized option '--nonsense'")).toThrow("--nonsense");
  });
});

it("mergeReports combines the reports of concurrent h2load processes and weights the mean latency by rate", () => {
  const one = { perSecond: 100, requests: 300, failed: 1, meanMs: 2, maxMs: 9 };
  const other = { perSecond: 300, requests: 900, failed: 0, meanMs: 4, maxMs: 5 };
  expect(mergeReports([one, other])).toEqual({ perSecond: 400, requests: 1_200, failed: 1, meanMs: 3.5, maxMs: 9 });
});

it("parses h2load durations in every unit", () => {
  expect(["656us", "9.58ms", "1.2s", "2m"].map(parseDurationMs)).toEqual([0.656, 9.58, 1_200, 120_000]);
  expect(() => parseDurationMs("9 parsecs")).toThrow("9 parsecs");
});

it("frameGrpcMessage prefixes a message with the gRPC frame header", () => {
  expect([...frameGrpcMessage(Buffer.from([7, 8, 9]))]).toEqual([0, 0, 0, 0, 3, 7, 8, 9]);
});

it("splitConcurrency divides the in-flight requests evenly among the h2load processes", () => {
  expect(splitConcurrency(256, 12)).toEqual([22, 22, 22, 22, 21, 21, 21, 21, 21, 21, 21, 21]);
  expect(splitConcurrency(1, 12)).toEqual([1]);
});
