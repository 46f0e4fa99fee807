// @isolated: replaces a module
import { mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { explainError } from "../cli/failure.ts";
import { openTarget } from "./target.ts";

vi.mock("node:fs/promises", { spy: true });

/** Replaces a file in a directory whose sync fails with `code`. */
async function replaceFile(code: string): Promise<{ readonly error: unknown; readonly content: string }> {
  const path = await mkdtemp(join(tmpdir(), "quorate-target-"));
  onTestFinished(() => rm(path, { recursive: true }));
  const file = join(path, "backup");
  await writeFile(file, "old");
  const target = await openTarget(file, { overwrite: true, stdout: undefined as never });
  await target.write(Buffer.from("new"));
  vi.mocked(open).mockRejectedValueOnce(Object.assign(new Error(code), { code }));
  const error = await target.finish().catch((thrown: unknown) => thrown);
  await target.abandon();
  return { error, content: await readFile(file, "utf8") };
}

it.each(["EINVAL", "ENOTSUP", "EACCES"])("a backup succeeds in a directory that cannot be synced: %s", async (code) => {
  expect(await replaceFile(code)).toEqual({ error: undefined, content: "new" });
});

it("the outcome is unknown if the sync fails after the file was replaced", async () => {
  const { error, content } = await replaceFile("EIO");
  expect(content).toBe("new");
  const context = { effect: "read", command: "backup save", subject: "", endpoints: [] } as never;
  expect(explainError(error, context)).toMatchObject({ reason: "NOT_SYNCED", outcome: "unknown" });
});
