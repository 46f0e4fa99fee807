import { expect, it } from "vitest";
import { runSeed } from "./index.ts";

it("R39: an atomic read among five busy voters finishes in time", async () => {
  expect((await runSeed(129_008_717)).violation).toBeUndefined();
});
