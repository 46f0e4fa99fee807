// @isolated: replaces modules
import { readFileSync } from "node:fs";
import { expect, it, vi } from "vitest";

// Runs the other tests against the lower bound of the peer range.
vi.mock("xstate", () => import("xstate-oldest"));

await import("./xstate.test.ts");
await import("./actor.test.ts");
await import("./promises.test.ts");
await import("./children.test.ts");
await import("./actions.test.ts");
await import("./unsupported.test.ts");
await import("./edits.test.ts");
await import("./inline.test.ts");
await import("./ambient.test.ts");
await import("./messages.test.ts");
await import("./deletion.test.ts");
await import("./work.test.ts");
await import("./unimplemented.test.ts");
await import("./differential.test.ts");
await import("./differential-actors.test.ts");

it("the oldest tested XState version is the lower bound of the peer dependency range", async () => {
  const readManifest = (path: string) => JSON.parse(readFileSync(new URL(path, import.meta.url), "utf8"));
  const { version } = readManifest("../node_modules/xstate-oldest/package.json");
  expect(readManifest("../package.json").peerDependencies.xstate).toBe(`^${version}`);
  expect((await import("xstate")).createActor).toBe((await import("xstate-oldest")).createActor);
});
