import { expect, it } from "vitest";
import { readConfigFile } from "./config-file.ts";

it("rejects an empty configuration file", () => {
  expect(() => readConfigFile("/dev/null", () => undefined)).toThrow("it is empty");
});
