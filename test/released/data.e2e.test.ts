import { describe } from "vitest";
import { releases } from "./support/release.ts";
import { testStoredData } from "./support/stored-data.ts";

describe.each(releases.slice(-1))("data stored by release %s", (release) => {
  testStoredData(release);
});
