import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { connectTo, startFakeNodes } from "./harness.test-support.ts";

beforeEach(useEventLoopClock);

it("listings that return no TTLs reject the withTtl option", async () => {
  const client = connectTo([(await startFakeNodes(1))[0]]);
  const invalid = { reason: "INVALID_ARGUMENT", message: expect.stringContaining("withTtl") };
  await expect(client.listKeys({ withTtl: true }).next()).rejects.toMatchObject(invalid);
  await expect(client.list("counter", { withTtl: true }).next()).rejects.toMatchObject(invalid);
});
