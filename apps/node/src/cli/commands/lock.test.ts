import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { createClientError, runCli } from "../fake-cluster.test-support.ts";

/** A fake client lock that counts how often it is released. */
function createFakeLock(isLost = false) {
  const loss = new AbortController();
  if (isLost) loss.abort();
  const lock = { name: "job", fence: 17, signal: loss.signal, released: 0, release: async () => void lock.released++ };
  return lock;
}

describe("quorate lock", () => {
  it("runs a command with the fencing token and exits with the command's exit code", async () => {
    const lock = createFakeLock();
    const words = ["lock", "job", "--ttl", "3s", "--", "report", "--fast"];
    const { code, calls } = await runCli(words, { answers: { lock }, ends: () => "3" });
    expect(calls).toMatchObject([
      { method: "lock", args: ["job", { ttlMs: 3_000 }] },
      { method: "report --fast", args: [{ QUORATE_FENCE: "17", QUORATE_LOCK: "job" }, expect.any(Number)] },
    ]);
    expect([code, lock.released]).toEqual([3, 1]);
  });

  it("R24: ends the command's time 1/16 of the TTL before the lease can expire", async () => {
    const answers = { lock: { ...createFakeLock(), remainingMs: 5_000 } };
    const { calls } = await runCli(["lock", "job", "--ttl", "16s", "--", "report"], { answers });
    expect(calls[1]?.args[1]).toBe(4_000);
  });

  it("prints the fencing token and holds the lock until Ctrl-C if no command is given", async () => {
    const lock = createFakeLock();
    const [stop, writes] = [new AbortController(), [] as Buffer[]];
    const ended = runCli(["lock", "job"], { answers: { lock }, interruption: stop.signal, writes });
    await eventually(() => expect(writes).not.toEqual([]));
    expect(lock.released).toBe(0);
    stop.abort();
    expect(await ended).toMatchObject({ code: 0, stdout: "17\n" });
    expect(lock.released).toBe(1);
  });

  it("exits with 130 if SIGINT arrives while it waits for the lock", async () => {
    const stop = new AbortController();
    const lock = async () => {
      stop.abort("SIGINT");
      throw createClientError("CANCELLED", "not-applied", 1);
    };
    const ended = await runCli(["lock", "job"], { answers: { lock }, interruption: stop.signal });
    expect(ended).toMatchObject({ code: 130, stdout: "", stderr: "" });
  });

  it("waits without a limit, or not at all with --try", async () => {
    const lockOptionsFor = async (...flags: string[]) =>
      (await runCli(["lock", "job", ...flags, "--", "report"], { answers: { lock: createFakeLock() } })).calls[0]
        ?.args[1];
    expect(await lockOptionsFor()).toMatchObject({ timeoutMs: Number.POSITIVE_INFINITY });
    expect(await lockOptionsFor("--try")).toMatchObject({ timeoutMs: 0 });
    expect((await runCli(["lock", "job", "--try", "--timeout", "1s"])).code).toBe(64);
    expect((await runCli(["lock", "job", "--foreground"])).code).toBe(64);
  });

  it.each([["me"], ["--ttl", "5s"]])("elect --listen rejects %s", async (...words) => {
    const connect = () => ({ election: () => ({ observe: () => [] }), close: () => {} }) as unknown as Client;
    expect(await runCli(["elect", "job", "--listen", ...words], { connect })).toMatchObject({
      code: 64,
      stderr: expect.stringContaining("takes neither a proposal nor --ttl"),
    });
  });

  it("elect --listen prints each proposal on one line", async () => {
    const observe = () => [{ fence: 1, proposal: "a\nb" }];
    const connect = () => ({ election: () => ({ observe }), close: () => {} }) as unknown as Client;
    expect((await runCli(["elect", "job", "--listen"], { connect })).stdout).toBe("a\\nb\n");
  });

  it("exits with 6 and reports it if the lock is lost", async () => {
    for (const words of [
      ["lock", "job"],
      ["lock", "job", "--", "report"],
      ["elect", "job", "me"],
    ]) {
      const { code, stderr } = await runCli(words, { answers: { lock: createFakeLock(true) } });
      expect([code, stderr]).toEqual([6, expect.stringContaining("lock job was lost")]);
    }
  });

  it("exits with 4 if the lock is still held when --timeout expires", async () => {
    const { code, stderr } = await runCli(["lock", "job", "--timeout", "1s"], {
      answers: { lock: createClientError("LOCKED", "not-applied", 10) },
    });
    expect([code, stderr]).toEqual([4, expect.stringContaining("--timeout")]);
  });
});

describe("quorate lease", () => {
  const leases = {
    grant: async (ttlMs: number) => ({ id: "abc", ttlMs }),
    keepAlive: async () => 30_000,
    revoke: async (id: string) => id === "abc",
    status: async () => ({ ttlMs: 30_000, remainingMs: 12_345, keys: ["a", "b"] }),
    async *list() {
      yield "abc";
    },
  };

  it.each([
    [["grant", "30s"], "abc\n"],
    [["keep-alive", "abc", "--once"], "lease abc renewed, TTL 30s\n"],
    [["revoke", "abc"], "lease abc revoked\n"],
    [["revoke", "def"], "lease def not found\n"],
    [["timetolive", "abc"], "abc, 30s, 12.3s, a,b\n"],
    [["list"], "abc\n"],
    [["list", "-w", "json"], '{"leases":["abc"]}\n'],
    [["grant", "30s", "-w", "json"], '{"id":"abc","ttlMs":30000}\n'],
  ])("with the arguments %j prints %j", async (words, printed) => {
    const { code, stdout, stderr } = await runCli(["lease", ...words], { leases });
    expect([code, stdout, stderr]).toEqual([0, printed, ""]);
  });
});

it("put passes --ttl or --lease to the client, and rejects both together", async () => {
  const answers = { put: { revision: "r1", version: 1, created: true } };
  const getPutArguments = async (...words: string[]) =>
    (await runCli(["put", "a", "b", ...words], { answers })).calls[0]?.args;
  const value = new TextEncoder().encode("b");
  expect(await getPutArguments("--ttl", "30s")).toEqual(["a", value, { ttlMs: 30_000 }]);
  expect(await getPutArguments("--lease", "abc")).toEqual(["a", value, { lease: "abc" }]);
  expect(await getPutArguments()).toEqual(["a", value, {}]);
  expect((await runCli(["put", "a", "b", "--ttl", "1s", "--lease", "l"])).code).toBe(64);
});
