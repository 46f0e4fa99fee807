import { describe, expect, it } from "vitest";
import { type Route, hashOf, parseRoute } from "./routes.ts";

describe("routes", () => {
  const routes: readonly Route[] = [
    { kind: "start" },
    { kind: "code" },
    { kind: "run", text: "AbC_-9" },
    { kind: "lessons" },
    { kind: "lesson", id: "one-proposer" },
    { kind: "cluster", state: "" },
    { kind: "cluster", state: "seed=7,nodes=3" },
    { kind: "trace" },
    { kind: "live" },
  ];

  it("round-trip through the URL hash", () => {
    for (const route of routes) expect(parseRoute(hashOf(route))).toEqual(route);
  });

  it("default to the landing page for an empty hash, and to code mode for an unknown one", () => {
    for (const hash of ["", "#", "#="]) expect(parseRoute(hash)).toEqual({ kind: "start" });
    for (const hash of ["#nothing", "#rr=1"]) expect(parseRoute(hash)).toEqual({ kind: "code" });
  });
});
