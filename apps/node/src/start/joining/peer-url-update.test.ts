// @isolated: mocks node:timers/promises and the peer client
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { readOptions } from "../settings/options.ts";
import type { Bootstrap } from "./identity.ts";
import { maintainPeerUrl } from "./peer-url-update.ts";

vi.mock("node:timers/promises", () => ({ setTimeout: vi.fn<typeof sleep>() }));
vi.mock("../security/member-token.ts", () => ({ readMemberToken: async () => undefined }));
// As behind NAT, the node cannot reach itself at any address.
vi.mock("./peer-client.ts", () => ({ fetchMembers: async () => undefined }));

type Addresses = readonly [n1: string, n2: string];

const [a, b, c] = ["http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"];

/** Runs n1 at `a` while it learns of one configuration per poll. Resolves with the changes that it requests. */
async function requestedChanges(first: Addresses, ...later: Addresses[]): Promise<readonly string[][]> {
  let recorded: readonly string[] = first;
  const changes: string[][] = [];
  vi.mocked(sleep).mockImplementation(async () => {
    const next = later.shift();
    if (next === undefined) throw new Error("stopped");
    recorded = next;
  });
  const replica = {
    status() {
      // With a witness as its only peer, n1 coordinates its own change.
      const members = [
        { node: "n1", store: "s1", address: recorded[0] },
        { node: "n2", store: "s2", address: recorded[1], role: "witness" },
      ];
      return { store: "s1", configuration: { kind: "stable", members } };
    },
    probe: async () => undefined,
    async reconfigure({ target }: { readonly target: readonly { readonly address: string }[] }) {
      changes.push(target.map(({ address }) => address));
    },
  };
  const options = readOptions(
    new Map([
      ["name", { value: "n1", origin: "name" }],
      ["listen-url", { value: a, origin: "listen" }],
    ]),
  );
  const node = { replica, options, address: a, signal: new AbortController().signal, log: { info() {} } };
  await expect(maintainPeerUrl(node as unknown as Bootstrap)).rejects.toThrow("stopped");
  return changes;
}

it("keeps an address that an operator sets while the member runs", async () => {
  expect(await requestedChanges([a, b], [c, b], [c, b])).toEqual([]);
});

it("keeps another spelling of its own address", async () => {
  expect(await requestedChanges(["http://127.1:1", b])).toEqual([]);
});

it("repeats an update that was aborted", async () => {
  expect(await requestedChanges([c, b], [a, b], [c, b])).toEqual([
    [a, b],
    [a, b],
  ]);
});

it.each([
  { other: "still has it", recorded: a, expected: b },
  { other: "has moved again", recorded: c, expected: c },
])(
  "reclaims the address that it lost while it was down, if the other member $other",
  async ({ recorded, expected }) => {
    expect(await requestedChanges([a, b], [b, recorded])).toEqual([[a, expected]]);
  },
);
