import { spawnProcess } from "@quorate/harness";
import { expect, it } from "vitest";

const quotedUrlOf = (file: string): string => JSON.stringify(new URL(file, import.meta.url).href);
/** A script whose execve call never returns. */
const slow = `
  import { listenForSignals } from ${quotedUrlOf("../signals.ts")};
  import { replaceProcess } from ${quotedUrlOf("replace-process.ts")};
  listenForSignals();
  process.execve = () => {
    console.log("now");
    for (;;);
  };
  await replaceProcess([]);
`;

it("SIGTERM still terminates a process while it is being re-executed", async () => {
  const script = spawnProcess(process.execPath, ["--input-type=module", "--eval", slow]);
  await script.waitFor(/now/);
  expect(await script.kill("SIGTERM")).toEqual({ code: null, signal: "SIGTERM" });
});
