import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

it("reports an error without crashing if the machine process cannot start for lack of file descriptors", async () => {
  const script = `
      import { closeSync, openSync } from "node:fs";
      import { MachineProcess } from ${JSON.stringify(new URL("./machine-process.ts", import.meta.url).href)};
      const taken = [];
      try {
        for (;;) taken.push(openSync("/dev/null"));
      } catch {}
      const helper = new MachineProcess({ files: [], timeoutMs: 1000, sources: {}, log: console });
      for (const each of taken) closeSync(each);
      helper.loaded.catch(({ message }) => console.log(message));`;
  const node = [process.execPath, ...process.execArgv, "--input-type=module", "--eval", script];
  const { code, stdout, stderr } = await runCommand("/bin/sh", ["-c", 'ulimit -n 64; exec "$0" "$@"', ...node]);
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(/^cannot start the machine process: .*EMFILE/);
});
