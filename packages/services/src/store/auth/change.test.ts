import { describe, expect, it } from "vitest";
import { type UsersChange, changeUsers, operator } from "./change.ts";
import { type Users, emptyUsers } from "./content.ts";
import { Rights, denialReasonFor } from "./rights.ts";

const applyChanges = (...changes: readonly UsersChange[]): Users =>
  changes.reduce((users, change) => changeUsers(users, change, operator), emptyUsers);
const addUser = (user: string): UsersChange => ({ kind: "addUser", user, id: user });
const errorWithReason = (expected: string) => expect.objectContaining({ reason: expected });

/** CPU time, unlike elapsed time, does not grow with the load on the host. */
function cpuMsOf(task: () => void): number {
  const before = process.cpuUsage();
  task();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

describe("validation of user and role names", () => {
  it.each(["__proto__", "constructor", "Zoë Müller", "a/b", "*", "CN=x, O=y", "\u{1f511}"])(
    "accepts the name %s and rejects a duplicate of it",
    (name) => {
      const users = applyChanges(
        addUser(name),
        { kind: "addRole", role: name },
        { kind: "giveRole", user: name, role: name },
      );
      expect(users.users).toMatchObject([{ name, roles: [name] }]);
      expect(() => changeUsers(users, addUser(name), operator)).toThrow(errorWithReason("NAME_EXISTS"));
    },
  );

  it("treats names with the same Unicode normalization as equal", () => {
    const users = applyChanges(addUser("Zoe\u0308"));
    expect(() => changeUsers(users, addUser("Zo\u00eb"), operator)).toThrow(errorWithReason("NAME_EXISTS"));
    expect(changeUsers(users, { kind: "deleteUser", user: "Zo\u00eb", id: "" }, operator).users).toEqual([]);
  });

  it.each(["", " ada", "ada\n", "a\u0000", "a\u202eb", "\ud800", "x".repeat(257)])(
    "rejects the invalid name %j",
    (name) => {
      expect(() => applyChanges(addUser(name))).toThrow(errorWithReason("INVALID_ARGUMENT"));
    },
  );
});

describe("users and roles at their size limit", () => {
  const grants = Array.from({ length: 256 }, (_, at) => {
    return { right: "read", on: `kv/${at}`.padEnd(2_048, "k"), isPrefix: true } as const;
  });
  const full: Users = { ...applyChanges(addUser("ada")), roles: [{ name: "r", grants }] };

  it("reject a change that adds data", () => {
    expect(() => changeUsers(full, addUser("bob"), operator)).toThrow(errorWithReason("VALUE_TOO_LARGE"));
  });

  it("still allow deleting a user and adding a node", () => {
    expect(changeUsers(full, { kind: "deleteUser", user: "ada", id: "" }, operator).users).toEqual([]);
    const node = { store: "s", hash: "h" };
    expect(changeUsers(full, { kind: "addNode", node, members: [] }, operator).nodes).toEqual([node]);
  });
});

describe("a user's set of permissions", () => {
  it("merges duplicate and nested grants regardless of their order", () => {
    const given = ["b/1", "a*", "b", "a/1", "b/*", "c", "a", "c", "b/1/*", "a*"];
    const grants = given.map((on) => ({ right: "read", on: on.replace("*", ""), isPrefix: on.endsWith("*") }) as const);
    const spans = new Rights(grants).within("read", "");
    expect(spans.map(({ on, isPrefix }) => on + (isPrefix ? "*" : ""))).toEqual(["a*", "b", "b/*", "c"]);
  });

  it("applies a change quickly when many users share thousands of grants", () => {
    const grants = Array.from(
      { length: 8_000 },
      (_, at) => ({ right: "read", on: `kv/${at}/`, isPrefix: true }) as const,
    );
    const names = Array.from({ length: 10 }, (_, at) => `user ${at}`);
    const users = [...names, "root"].map((name) => {
      const tokens = [{ id: name, hash: name, createdMs: 0 }];
      return { name, id: name, roles: [name === "root" ? "admin" : "tenant"], tokens };
    });
    const before: Users = { isEnabled: true, users, roles: [{ name: "tenant", grants }] };
    const spentMs = cpuMsOf(() => expect(changeUsers(before, addUser("one more"), operator).users).toHaveLength(12));
    expect(spentMs).toBeLessThan(5_000);
  });

  it("a lookup among 10,000 grants matches a linear scan and takes sublinear time", () => {
    const keyAt = (at: number): string => `kv/${String(at).padStart(5, "0")}`;
    const buildAndCheckRights = (count: number): Rights => {
      const grants = Array.from(
        { length: count },
        (_, at) => ({ right: "read", on: keyAt(2 * at), isPrefix: at % 3 > 0 }) as const,
      );
      const rights = new Rights(grants);
      for (let at = -1; at < 25; at++) {
        for (const on of [keyAt(at), `${keyAt(at)}/x`, "kv/", "kv/0000", "\u{1f511}"]) {
          const wanted = grants.some((grant) => (grant.isPrefix ? on.startsWith(grant.on) : on === grant.on));
          expect(rights.allows("read", on), on).toBe(wanted);
          const isWhole = grants.some((grant) => grant.isPrefix && on.startsWith(grant.on));
          const parts = grants
            .filter((grant) => grant.on.startsWith(on))
            .map(({ on: begin, isPrefix }) => ({ on: begin, isPrefix }));
          expect(rights.within("read", on), on).toEqual(isWhole ? [{ on, isPrefix: true }] : parts);
        }
      }
      return rights;
    };
    // The minimum of several runs is the least affected by compilation and garbage collection.
    const measureLookups = (rights: Rights): number => {
      const times = Array.from({ length: 3 }, () =>
        cpuMsOf(() => {
          for (let at = 0; at < 40_000; at++) rights.allows("read", keyAt(at % 20_000));
        }),
      );
      return Math.min(...times);
    };
    const [few, many] = [buildAndCheckRights(10), buildAndCheckRights(10_000)];
    // A linear scan would take about a thousand times as long.
    expect(measureLookups(many)).toBeLessThan(50 * measureLookups(few));
  });

  it("a grant covers exactly one key or one prefix, and cannot name internal registers", () => {
    const grant = (on: string, isPrefix: boolean) => ({ right: "read", on, isPrefix }) as const;
    const readDenial = (rights: Rights, on: string) =>
      denialReasonFor(rights, { kind: "each", wanted: [{ right: "read", on }] });
    const one = new Rights([grant("kv/app", false)]);
    const below = new Rights([grant("kv/app/", true)]);
    expect(["kv/app", "kv/apple", "kv/app/1"].map((on) => readDenial(one, on) === undefined)).toEqual([
      true,
      false,
      false,
    ]);
    expect(["kv/app", "kv/apple", "kv/app/1"].map((on) => readDenial(below, on) === undefined)).toEqual([
      false,
      false,
      true,
    ]);
    for (const on of ["", "access/users", "time/lease/x", "machine/counter"]) {
      const change = { kind: "grant", role: "r", grant: grant(on, on !== "") } as const;
      expect(() => applyChanges({ kind: "addRole", role: "r" }, change), on).toThrow(
        errorWithReason("INVALID_ARGUMENT"),
      );
    }
  });
});
