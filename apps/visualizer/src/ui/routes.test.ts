import { describe, expect, it } from "vitest";
import { type Route, consoleHome, hashOf, parseRoute } from "./routes.ts";

describe("routes", () => {
  const routes: readonly Route[] = [
    { kind: "start" },
    { kind: "code" },
    { kind: "run", text: "AbC_-9" },
    { kind: "course", step: "" },
    { kind: "course", step: "promises/3" },
    { kind: "lessons" },
    { kind: "lesson", id: "one-proposer" },
    { kind: "lesson", id: "one-proposer", position: 12 },
    { kind: "lesson", id: "one-proposer", position: 0, run: "AbC_-9" },
    { kind: "cluster", state: "" },
    { kind: "cluster", state: "seed=7,nodes=3" },
    { kind: "trace" },
    consoleHome,
    { kind: "console", page: "keys", machine: "", id: "billing/" },
    { kind: "console", page: "key", machine: "", id: "a b+c&name=d#e" },
    { kind: "console", page: "machines", machine: "order", id: "" },
    { kind: "console", page: "instance", machine: "order", id: " a/../b?c=d&id=e#f+%2F\n😀" },
  ];

  it("round-trip through the URL hash", () => {
    for (const route of routes) expect(parseRoute(hashOf(route))).toEqual(route);
  });

  it("open the console for #live and for incomplete console URLs", () => {
    for (const hash of ["#live", "#console", "#console/nothing?%"]) expect(parseRoute(hash)).toEqual(consoleHome);
    expect(parseRoute("#console/instance?machine=order")).toMatchObject({ page: "machines", machine: "order" });
  });

  it("default to the landing page for an empty hash, and to code mode for an unknown one", () => {
    for (const hash of ["", "#", "#="]) expect(parseRoute(hash)).toEqual({ kind: "start" });
    for (const hash of ["#nothing", "#rr=1"]) expect(parseRoute(hash)).toEqual({ kind: "code" });
  });
});
