import { expect } from "vitest";
import { type Comparison, users } from "./comparison.ts";
import type { Method, Reply } from "./endpoint.ts";
import { allKeys, zeroByte } from "./requests.ts";

const roles = ["r1", "r2", "\uff52", "\u{1f511}"];
/** These users have no password, because hashing one takes as long as a hundred other requests. */
const guests = ["", "guest", "Guest"];
/** Beyond this many permissions, etcd's order of those with equal keys is arbitrary. */
const permissionsMax = 12;

/** Compares the Auth service, and leaves the users with new permissions after each round. */
export class AccountScenario {
  readonly #both: Comparison;
  readonly #passwords = new Map<string, string>();
  #rounds = 0;

  constructor(both: Comparison) {
    this.#both = both;
  }

  async setUp(): Promise<void> {
    const both = this.#both;
    for (const name of ["root", ...users]) {
      await both.call("AuthEnable", {});
      await this.#setPassword("UserAdd", name);
    }
    for (const [index, name] of roles.entries()) {
      await both.call("RoleAdd", { name });
      await this.#grant(name);
      await both.call("UserGrantRole", { user: users[index % users.length], role: name });
    }
  }

  /** Authentication is disabled in every fifth round, starting with the first. */
  async round(): Promise<void> {
    const both = this.#both;
    const { random } = both;
    const round = this.#rounds++;
    if (round % 5 === 0) await this.#disable();
    if (round % 5 === 1) await this.#enable();
    if (round % 10 === 2 || round % 10 === 3) await this.#revokeToken(random.pick(users), round % 10 === 3);
    const user = () => random.pick(random.chance(0.7) ? users : ["root", ...guests]);
    const role = () => random.pick(random.chance(0.85) ? roles : ["root", "", "other"]);
    await both.run(60, [
      [2, () => this.#call("AuthStatus", {})],
      [2, () => this.#call("UserAdd", { name: random.pick(guests), options: { no_password: true } })],
      [2, () => this.#call("UserDelete", { name: random.pick(both.isAuthEnabled ? ["root", ...guests] : guests) })],
      [1, () => this.#call("UserChangePassword", { name: random.pick(guests) })],
      [4, () => this.#call("UserGet", { name: user() })],
      [2, () => this.#call("UserList", {})],
      [7, () => this.#call("UserGrantRole", { user: user(), role: role() })],
      [5, () => this.#call("UserRevokeRole", { name: user(), role: random.chance(0.3) ? "root" : role() })],
      [5, () => this.#call("RoleAdd", { name: role() })],
      [1, () => this.#call("RoleDelete", { role: role() })],
      [4, () => this.#call("RoleGet", { role: role() })],
      [2, () => this.#call("RoleList", {})],
      [12, () => this.#grant(role())],
      [4, () => this.#revoke(role())],
    ]);
  }

  /** Asserts the gateway's side of the deliberate differences. The servers' states differ afterwards. */
  async checkExceptions(): Promise<void> {
    const both = this.#both;
    const call = (method: Method, request: object) => both.gateway.call({ api: "json", method, request, user: "root" });
    if (!both.isAuthEnabled) await this.#enable();
    both.except("hashedPassword");
    expect(await call("UserAdd", { name: "hashed", hashedPassword: "eA==" })).toMatchObject({ code: 3 });

    both.except("watch loses its permission");
    await this.#setPassword("UserAdd", "watcher");
    await this.#authenticate("watcher");
    await call("UserGrantRole", { user: "watcher", role: "root" });
    const replies = both.gateway.replies(both.prepare("Watch", { create_request: allKeys }, "watcher"));
    expect((await replies.next()).value.result).toEqual({ header: expect.anything(), created: true });
    await call("UserRevokeRole", { name: "watcher", role: "root" });
    await call("Put", { key: zeroByte });
    expect((await replies.next()).value.result.cancel_reason).toContain("permission denied");
    await replies.return(undefined);

    both.except("second token");
    const { token } = await call("Authenticate", { name: "watcher", password: this.#passwords.get("watcher") });
    both.gateway.tokens.set("second", token as string);
    await call("UserChangePassword", { name: "watcher" });
    for (const user of ["watcher", "second"])
      expect(await both.gateway.call(both.prepare("Range", allKeys, user))).toMatchObject({ code: 16 });
  }

  #call(method: Method, request: object): Promise<Reply> {
    return this.#both.call(method, request, this.#both.random.chance(0.5) ? "root" : this.#both.anyUser());
  }

  async #enable(): Promise<void> {
    const both = this.#both;
    await both.call("UserGrantRole", { user: "root", role: "root" });
    await this.#call("AuthEnable", {});
    both.isAuthEnabled = true;
    for (const name of ["root", ...users]) await this.#authenticate(name);
    await this.#call("AuthEnable", {});
  }

  async #disable(): Promise<void> {
    for (const user of [this.#both.anyUser(), "root"]) await this.#both.call("AuthDisable", {}, user);
    this.#both.isAuthEnabled = false;
    await this.#call("Authenticate", { name: "root", password: "any" });
  }

  async #revokeToken(name: string, deletesUser: boolean): Promise<void> {
    const both = this.#both;
    const password = this.#passwords.get(name);
    if (deletesUser) await both.call("UserDelete", { name });
    await this.#setPassword(deletesUser ? "UserAdd" : "UserChangePassword", name);
    await both.call("Range", allKeys, name);
    await this.#call("Authenticate", { name: deletesUser ? both.random.pick(guests) : name, password });
    await this.#authenticate(name);
  }

  async #setPassword(method: Method, name: string): Promise<void> {
    const password = `pä:ss ${this.#both.compared}`;
    this.#passwords.set(name, password);
    await this.#both.call(method, { name, password });
  }

  /** The request carries the user's previous token, which is no longer valid. The user "revoked" inherits it. */
  async #authenticate(name: string): Promise<void> {
    const call = this.#both.prepare("Authenticate", { name, password: this.#passwords.get(name) }, name);
    const pending = this.#both.endpoints.map(async (endpoint) => {
      const [reply, previous] = [await endpoint.call(call), endpoint.tokens.get(name)];
      if (previous !== undefined) endpoint.tokens.set("revoked", previous);
      endpoint.tokens.set(name, reply["token"] as string);
      return reply;
    });
    expect(await this.#both.settle(call, pending)).toHaveProperty("token");
  }

  async #permissionsOf(role: string): Promise<{ key: string; range_end?: string }[]> {
    return ((await this.#both.call("RoleGet", { role }))["perm"] ?? []) as { key: string }[];
  }

  async #grant(name: string): Promise<void> {
    const both = this.#both;
    const [perm, granted] = [both.draw.permission(), await this.#permissionsOf(name)];
    if (granted.length >= permissionsMax) return await this.#revoke(name);
    if (granted.filter(({ key }) => key === perm.key).findIndex(({ range_end }) => range_end === perm.range_end) > 0)
      return both.except("duplicate permission");
    await this.#call("RoleGrantPermission", both.random.chance(0.02) ? { name } : { name, perm });
  }

  async #revoke(role: string): Promise<void> {
    const { random, draw } = this.#both;
    const { key, range_end } = random.pick([draw.permission(), ...(await this.#permissionsOf(role))]);
    await this.#call("RoleRevokePermission", { role, key, range_end });
  }
}
