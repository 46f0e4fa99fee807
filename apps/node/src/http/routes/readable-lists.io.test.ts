import { hangMs } from "@quorate/harness/wait";
import { expect, it, vi } from "vitest";
import { accessRegister, decodeUsers, encodeUsers } from "@quorate/services/store/auth/content";
import { startTestServers, tokenOf } from "../../integration/interfaces.test-support.ts";

it("listing keys takes one replica call for a user with 10 or 10,000 per-key permissions, and reveals no unreadable key", async () => {
  const grants = Array.from({ length: 10_000 }, (_, at) => {
    return { right: "read", on: `kv/${String(at).padStart(5, "0")}`, isPrefix: false } as const;
  });
  const { replica, node, http, enable } = await startTestServers({ many: [], ten: grants.slice(0, 10) });
  const lists = vi.spyOn(replica, "snapshot");
  const listAllPages = async (user: string, query: string) => {
    const headers = { authorization: `Bearer ${tokenOf(user)}` };
    const pages: { entries: { key: string }[]; next: string | null }[] = [];
    lists.mockClear();
    for (let after: string | null = ""; after !== null; after = pages.at(-1)?.next ?? null) {
      pages.push((await http.inject({ url: `/v1/kv?${query}&after=${after}`, headers })).json());
    }
    return {
      pages: pages.map(({ entries, next }) => [entries.map(({ key }) => key), next]),
      lists: lists.mock.calls.length,
    };
  };
  const put = (key: string) => replica.write(`kv/${key}`, Buffer.from("x"));
  for (const key of ["00003", "00007", "05000"]) await put(key);
  await enable();
  const users = decodeUsers(replica.registers.get(accessRegister)?.payload);
  const roles = users.roles.map((role) => (role.name === "many" ? { ...role, grants } : role));
  const payload = encodeUsers({ ...users, roles });
  await replica.write(accessRegister, payload);
  await node.access.ask(node.clock.now() + hangMs);
  const few = { pages: [[["00003", "00007"], null]], lists: 1 };
  const all = { pages: [[["00003", "00007", "05000"], null]], lists: 1 };
  expect([await listAllPages("ten", "limit=9"), await listAllPages("many", "limit=9")]).toEqual([few, all]);
  const [one, two] = [await listAllPages("many", "limit=2"), await listAllPages("many", "limit=1&reverse=true")];
  for (let at = 0; at < 500; at++) await put(`00005/${at}`);
  for (const key of ["0", "00007x", "05000x", "1"]) await put(key);
  // The unreadable keys do not change the page boundaries.
  expect((await listAllPages("many", "limit=2")).pages).toEqual(one.pages);
  expect((await listAllPages("many", "limit=1&reverse=true")).pages).toEqual(two.pages);
  expect(one.pages).toEqual([
    [["00003", "00007"], "00007"],
    [["05000"], null],
  ]);
  expect(two.pages.map(([keys]) => keys)).toEqual([["05000"], ["00007"], ["00003"]]);
  expect(await listAllPages("many", "limit=9")).toEqual(all);
});
