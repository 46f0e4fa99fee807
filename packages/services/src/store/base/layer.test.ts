import { OperationError } from "@quorate/replica";
import { expect, it, vi } from "vitest";
import { realClock, realRandom, silentLog } from "../../testing/platform.test-support.ts";
import { ServiceError } from "./error.ts";
import { createLocalNode } from "./layer.ts";

it("a node ignores the errors of operations that may fail, and logs any other", () => {
  const log = { ...silentLog, error: vi.fn<() => void>() };
  const { ignoreOperationError } = createLocalNode({ name: "n1", clock: realClock, random: realRandom, log }).base;
  ignoreOperationError(new ServiceError("NOT_READY", "starting"));
  ignoreOperationError(new OperationError("NO_QUORUM", "not-applied", "no quorum"));
  expect(log.error).not.toHaveBeenCalled();
  ignoreOperationError(new TypeError("a bug"));
  expect(log.error).toHaveBeenCalledOnce();
});
