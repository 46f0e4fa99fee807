import { OperationError, type Transform } from "@quorate/replica";
import { expect, it } from "vitest";
import { sheddingDiagnostics } from "./shed-diagnostics.ts";

it("gives the transform its next revisions also after diagnostics were shed", async () => {
  const transform: Transform<string | undefined> = (_, nextRevisionOf) => ({
    writes: new Map(),
    output: nextRevisionOf?.("k"),
  });
  const output = await sheddingDiagnostics(transform, async (attempt) => {
    if (attempt === transform) throw new OperationError("VALUE_TOO_LARGE", "not-applied", "too large");
    return (await attempt(new Map(), (key) => `next of ${key}`)).output;
  });
  expect(output).toBe("next of k");
});
