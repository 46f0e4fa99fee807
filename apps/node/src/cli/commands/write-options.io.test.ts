import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { createTestNodes } from "../../embedded/cluster.test-support.ts";
import { type CliRunResult, runCli } from "../fake-cluster.test-support.ts";
import { connectClient } from "../../integration/client.test-support.ts";

it("the put, cas, del and txn commands combine preconditions, expiry and idempotency keys", async () => {
  const { url } = await createTestNodes().start("n1");
  const client = connectClient(url);
  const run = (line: string, input = ""): Promise<CliRunResult> =>
    runCli([...line.split(" "), "--endpoints", url, "--timeout", `${hangMs}ms`], {
      connect,
      stdin: [Buffer.from(input)],
    });
  const runForExitCodes = async (...lines: readonly string[]): Promise<readonly number[]> => {
    const results: number[] = [];
    for (const line of lines) results.push((await run(line)).code);
    return results;
  };
  const readTtlHours = async (): Promise<Record<string, number>> => {
    const found: Record<string, number> = {};
    for await (const { key, ttlMs = 0 } of client.list({ withTtl: true })) found[key] = Math.round(ttlMs / 3_600_000);
    return found;
  };
  const readRevision = async (key: string): Promise<string | undefined> => (await client.get(key))?.revision;
  const { id } = await client.leases.grant(5 * 3_600_000);

  const create = "put a 1 --if-absent --ttl 1h";
  expect(await runForExitCodes(`${create} --idempotency-key 1`, `${create} --idempotency-key 1`, create)).toEqual([
    0, 0, 4,
  ]);
  expect(await readTtlHours()).toEqual({ a: 1 });

  const swap = `cas a ${await readRevision("a")} 2 --lease ${id}`;
  expect(await runForExitCodes(`${swap} --idempotency-key 2`, `${swap} --idempotency-key 2`, swap)).toEqual([0, 0, 4]);
  expect(await readTtlHours()).toEqual({ a: 5 });
  expect(await runForExitCodes(`cas a ${await readRevision("a")} 3 --ttl 2h`, `${swap} --ttl 2h`)).toEqual([0, 64]);
  expect(await readTtlHours()).toEqual({ a: 2 });

  const remove = `del a --if-revision ${await readRevision("a")}`;
  expect(await runForExitCodes(`${remove} --idempotency-key 3`, `${remove} --idempotency-key 3`, remove)).toEqual([
    0, 0, 4,
  ]);

  const txn = `create("b") = "0"\n\nput b 1 --ttl 3h\nput c 1 --lease=${id}\nput d --ttl\n`;
  for (const _ of ["first", "retry"]) expect((await run("txn - --idempotency-key 4", txn)).stdout).toMatch(/^SUCCESS/);
  for (const bad of ["--ttl 3", "--ttl", `--ttl 1h --lease ${id}`, "extra"]) {
    expect((await run("txn -", `\nput e 1 ${bad}\n`)).code).toBe(3);
  }
  expect(await readTtlHours()).toEqual({ b: 3, c: 5, d: 0 });
});
