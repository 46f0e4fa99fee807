import { expect, it } from "vitest";
import { createTestNodes } from "./cluster.test-support.ts";

it("a web byte stream accepts the chunks of a backup file", async () => {
  const node = await createTestNodes().start("a");
  await node.put("greeting", "hello");
  const { chunks } = await node.streamBackupFile();
  let bytes = 0;
  const stream = new ReadableStream({
    type: "bytes",
    async start(controller) {
      for await (const chunk of chunks) {
        bytes += chunk.length;
        // This transfers the chunk's buffer, which fails for Node's pool.
        controller.enqueue(chunk as Uint8Array<ArrayBuffer>);
      }
      controller.close();
    },
  });
  expect((await new Response(stream).bytes()).length).toBe(bytes);
  expect(bytes).toBeGreaterThan(0);
});
