import { describe, expect, it } from "vitest";
import { checkHistory } from "./check.ts";
import { type RegisterInput, registerModel } from "./models/register.ts";
import type { Operation } from "./operation.ts";
import { renderTimeline } from "./timeline.ts";

type Texts = Operation<RegisterInput<string>, string | null>;

const model = registerModel<string>("");
const of = { key: "x", outcome: "applied" } as const;
const write = (client: string, value: string, call: number, end: number): Texts => {
  return { ...of, client, input: { kind: "write", value }, output: null, call, return: end };
};
const history: readonly Texts[] = [
  write("ann", "one", 0, 10),
  write("bob", "two", 11, 20),
  { ...of, client: "eve", input: { kind: "write", value: "<b>" }, output: undefined, call: 12, outcome: "unknown" },
  { ...of, client: "ann", input: { kind: "read" }, output: "one", call: 21, return: 30 },
];

/** Returns the CSS classes and the title of each bar on a page. */
function extractBars(html: string): readonly string[] {
  return [...html.matchAll(/<g class="bar ([^"]*)"><title>([^<]*)<\/title>/g)].map((bar) => `${bar[1]}: ${bar[2]}`);
}

/** Returns whether all HTML tags are closed and properly nested. */
function isBalanced(html: string): boolean {
  const open: string[] = [];
  for (const [, slash, name, rest] of html.matchAll(/<(\/?)([a-z0-9]+)([^<>]*)>/g)) {
    if (slash === "/") {
      if (open.pop() !== name) return false;
    } else if (!(rest ?? "").endsWith("/") && name !== "meta") open.push(name ?? "");
  }
  return open.length === 0;
}

describe("renderTimeline", () => {
  it("marks the ordered, unordered and non-linearizable operations of a violation", () => {
    const verdict = checkHistory(model, history, { statesMax: 1000 });
    if (verdict.kind !== "violation") throw new Error(verdict.kind);
    const html = renderTimeline(model, verdict);
    expect(extractBars(html).toSorted()).toEqual([
      "free open: eve [12, …) write &quot;&lt;b&gt;&quot; → ?",
      "free part stuck: ann [21, 30] read → &quot;one&quot;",
      "ordered part: ann [0, 10] write &quot;one&quot;, number 1, then &quot;one&quot;",
      "ordered part: bob [11, 20] write &quot;two&quot;, number 2, then &quot;two&quot;",
    ]);
    expect(html).toContain("no order explains these 3 operations of the first 4");
    expect(isBalanced(html)).toBe(true);
    expect(html).not.toContain("<script");
  });

  it("shows a history with one row per client, and more rows for a client whose operations overlap", () => {
    const html = renderTimeline(model, [...history, write("bob", "three", 15, 25)]);
    const names = [...html.matchAll(/<g><title>(\w+)<\/title><text x="4" y="(\d+)">/g)].map((name) => name[1]);
    expect(names).toEqual(["ann", "bob", "eve"]);
    expect(html).toContain('height="148"');
    expect(extractBars(html)).toContain("applied: bob on &quot;x&quot; [15, 25] write &quot;three&quot;");
    expect(isBalanced(html)).toBe(true);
  });

  it("draws an open-ended bar only for an operation with an unknown outcome", () => {
    const html = renderTimeline(model, history);
    expect([...html.matchAll(/<path d="[^"]*Z"\/>/g)]).toHaveLength(1);
    expect(extractBars(html).filter((bar) => bar.startsWith("unknown open:"))).toHaveLength(1);
  });

  it("draws at most 500 operations, reports how many are omitted, and always includes the counterexample", () => {
    const many = Array.from({ length: 700 }, (_, index) => write("ann", `v${index}`, 100 + 2 * index, 101 + 2 * index));
    const page = renderTimeline(model, many);
    expect(extractBars(page)).toHaveLength(500);
    expect(page).toContain("200 more operations are not shown.");
    const read = (call: number): Texts => {
      return { ...of, client: "bob", input: { kind: "read" }, output: "old", call, return: call + 1 };
    };
    const reads = Array.from({ length: 700 }, (_, index) => read(10 + 2 * index));
    const contradiction = [write("ann", "old", 0, 1), write("ann", "new", 9000, 9001), read(9002)];
    const verdict = checkHistory(model, [...contradiction, ...reads], { statesMax: 1_000_000 });
    if (verdict.kind !== "violation") throw new Error(verdict.kind);
    expect(verdict.part).toEqual(contradiction);
    const bars = extractBars(renderTimeline(model, verdict));
    expect(bars).toHaveLength(500);
    expect(bars.filter((bar) => bar.includes("part"))).toHaveLength(3);
  });

  it("throws for a malformed history", () => {
    expect(() => renderTimeline(model, [write("ann", "one", 5, 1)])).toThrow("earlier than call");
  });
});
