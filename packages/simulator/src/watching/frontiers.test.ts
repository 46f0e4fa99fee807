import { expect, it } from "vitest";
import { Frontiers } from "./frontiers.ts";

it("the causality check reports a snapshot that includes a write but not a revision that was observed before the write began", () => {
  const frontiers = new Frontiers();
  frontiers.recordWrite("a", "1.5.p.0", new Map([["b", "1.4.p.0"]]));
  const checkSnapshotWith = (b: string) =>
    frontiers.findViolation(
      new Map([
        ["a", "1.5.p.0"],
        ["b", b],
      ]),
    );
  expect(checkSnapshotWith("1.3.p.0")).toMatch("1.4.p.0 of b, but only revision 1.3.p.0");
  expect(checkSnapshotWith("1.4.p.0")).toBeUndefined();
  expect(checkSnapshotWith("1.9.p.0")).toBeUndefined();
  expect(frontiers.findViolation(new Map([["a", "1.5.p.0"]]))).toBeUndefined();
});
