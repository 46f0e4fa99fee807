import { expect, it, vi } from "vitest";
import { withCaller } from "../auth/context.ts";
import { MemoryReplica, memoryStoreNode } from "../../testing/store-nodes.test-support.ts";
import { authorizeWatch } from "./authorized-watch.ts";
import { watchKeys } from "./watch.ts";

it("a watch that is closed while the node refreshes its cached permissions never starts", async () => {
  const node = memoryStoreNode(new MemoryReplica());
  const refresh = Promise.withResolvers<void>();
  vi.spyOn(node.access, "isOff", "get").mockReturnValueOnce(false);
  vi.spyOn(node.access, "refreshIfStale").mockReturnValueOnce(refresh.promise);
  const begin = vi.spyOn(node.watchers, "addWatch");
  const request = { machine: undefined, name: undefined, prefix: "", keysOnly: false, after: "" };
  const watch = authorizeWatch(withCaller(node, node.access.anonymous), request, watchKeys);

  const next = watch.next();
  watch.close();
  refresh.resolve();

  expect(await next).toBeUndefined();
  expect(begin).not.toHaveBeenCalled();
});
