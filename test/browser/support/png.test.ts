import { expect, it } from "vitest";
import { recompressPng } from "./png.ts";

it("recompressPng throws if the input is not a PNG", () => {
  expect(() => recompressPng(Buffer.from("no picture at all, but long enough to have a chunk"))).toThrow("not a PNG");
});
