import { describe, expect, it } from "vitest";
import { encodeLink, decodeLink } from "./link.ts";
import { runCommands, put } from "./view.test-support.ts";

describe("link to a cluster run", () => {
  it("round-trips a run using only URL-safe characters", async () => {
    const { run, at } = await runCommands([put, { kind: "kill", node: "n2" }, put]);
    const text = await encodeLink({ run, at });
    expect(text).toMatch(/^[A-Za-z0-9_-]+$/);
    expect(text.length).toBeLessThan(400);
    expect(await decodeLink(text)).toEqual({ run, at });
  });

  it("rejects a truncated, oversized or invalid link with a descriptive error", async () => {
    const { run } = await runCommands([]);
    const text = await encodeLink({ run, at: 0 });
    await expect(decodeLink(text.slice(0, -9))).rejects.toThrow(/link is damaged/);
    await expect(decodeLink("!!!")).rejects.toThrow(/link is damaged/);
    const wrong = await encodeLink({ run: { ...run, options: { ...run.options, nodes: 99 } }, at: 0 });
    await expect(decodeLink(wrong)).rejects.toThrow(/options\.nodes is invalid, got 99/);
    await expect(decodeLink(await encodeLink({ run, at: -1 }))).rejects.toThrow(/"at" .* -1/);
    const huge = { ...run, more: "x".repeat(2_000_000) };
    await expect(decodeLink(await encodeLink({ run: huge, at: 0 }))).rejects.toThrow(/exceeds the size limit/);
    // The deflated encodings of null and of a list.
    for (const text of ["yyvNyQEA", "i44FAA"])
      await expect(decodeLink(text)).rejects.toThrow(/options must be an object/);
  });
});
