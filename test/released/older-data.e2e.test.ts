import { it } from "vitest";
import { previousRelease, releases } from "./support/release.ts";
import { expectServedData } from "./support/served-data.ts";

it.each(releases.filter((release) => release !== previousRelease))(
  "data stored by release %s is served unchanged by current nodes, and can be modified",
  expectServedData,
);
