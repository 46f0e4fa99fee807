import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";

const quotedUrlOf = (file: string): string => JSON.stringify(new URL(file, import.meta.url).href);
/** A script whose execve call takes ten seconds. */
const slow = `
  import { listenForSignals } from ${quotedUrlOf("../signals.ts")};
  import { replaceProcess } from ${quotedUrlOf("replace-process.ts")};
  listenForSignals();
  process.execve = () => {
    process.send("now");
    const until = Date.now() + 10_000;
    while (Date.now() < until);
  };
  await replaceProcess([]);
`;

it("SIGTERM still terminates a process while it is being re-executed", async () => {
  const child = spawn(process.execPath, ["--input-type=module", "--eval", slow], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  const exit = once(child, "exit");
  await once(child, "message");
  child.kill("SIGTERM");
  expect(await exit).toEqual([null, "SIGTERM"]);
});
