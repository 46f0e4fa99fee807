import { type User, type Users, grantsOf, isAdministrator, emptyUsers } from "./content.ts";
import { Rights, allRights } from "./rights.ts";
import { registersOfNamespace } from "./seals.ts";

/** An authenticated identity. */
export interface Identity {
  readonly name: string;
  readonly id: string;
  readonly roles: readonly string[];
  readonly rights: Rights;
  /** Set for a node, or a program that embeds one, instead of a user. */
  readonly isNode?: true;
}

/** The identity of an authenticated node. */
export function nodeIdentity(name: string, id: string): Identity {
  return { name, id, roles: [], rights: allRights, isNode: true };
}

/** One version of the users, indexed by token, name and id. */
export class UserIndex {
  readonly #isNode: (hash: string, store: string | undefined) => boolean;
  readonly #storeOfToken: (hash: string) => string | undefined;
  readonly users: Users;
  readonly #restrictedRights: Rights | undefined;
  readonly #byToken = new Map<string, User>();
  readonly #byName = new Map<string, User>();
  readonly #byId = new Map<string, User>();
  /** The cached identities, computed on first lookup. */
  readonly #known = new Map<User, Identity>();

  /**
   * `isNode` returns whether a token hash is this node's own, or belongs to the member with this store. `storeOfToken`
   * looks up a token hash in the node directory.
   */
  constructor(
    users: Users = emptyUsers,
    isNode: (hash: string, store: string | undefined) => boolean = () => false,
    storeOfToken: (hash: string) => string | undefined = () => undefined,
  ) {
    this.#storeOfToken = storeOfToken;
    this.#isNode = isNode;
    this.users = users;
    const { restriction } = users;
    this.#restrictedRights =
      restriction && new Rights([{ right: "read", on: `kv/${restriction.readableKey}`, isPrefix: false }]);
    for (const user of users.users) {
      this.#byName.set(user.name, user);
      this.#byId.set(user.id, user);
      for (const { hash } of user.tokens) this.#byToken.set(hash, user);
    }
  }

  /**
   * The permissions under the users' restriction, if there is one, of a caller that is no administrator. A migration
   * keeps the namespace that it has sealed, because the members restrict their ports before it has seen its end.
   */
  restrictedRightsOf(token: string | undefined): Rights | undefined {
    if (this.#restrictedRights === undefined || token === undefined) return this.#restrictedRights;
    const own = (this.users.seals ?? [])
      .filter(({ tokens }) => tokens.includes(token))
      .map(({ namespace }) => ({ on: registersOfNamespace(namespace), isPrefix: true }))
      .flatMap((span) => (["read", "write"] as const).map((right) => ({ right, ...span })));
    return own.length === 0 ? this.#restrictedRights : new Rights([...this.#restrictedRights.grants, ...own]);
  }

  ofToken(hash: string): Identity | undefined {
    const known = this.#identityOf(this.#byToken.get(hash));
    if (known !== undefined) return known;
    const registeredStore = this.#storeOfToken(hash);
    if (registeredStore !== undefined) return nodeIdentity(`node with store ${registeredStore}`, registeredStore);
    const store = this.users.nodes?.find((each) => each.hash === hash)?.store;
    if (!this.#isNode(hash, store)) return undefined;
    const id = store ?? "this node";
    return nodeIdentity(`node with store ${id}`, id);
  }

  /** Looks up the common name of a verified certificate. */
  ofName(name: string): Identity | undefined {
    return this.#identityOf(this.#byName.get(name.normalize("NFC")));
  }

  /** The first of a certificate's names that belongs to a deleted user, or to one who is not an administrator. */
  restrictedAmong(names: readonly string[]): string | undefined {
    if (!this.users.isEnabled) return undefined;
    return names.find((given) => {
      const name = given.normalize("NFC");
      const user = this.#byName.get(name);
      return user === undefined ? this.users.deleted?.includes(name) === true : !isAdministrator(this.users, user);
    });
  }

  ofId(id: string): Identity | undefined {
    return this.#identityOf(this.#byId.get(id));
  }

  #identityOf(user: User | undefined): Identity | undefined {
    if (user === undefined) return undefined;
    return this.#known.getOrInsertComputed(user, ({ name, id, roles }) => {
      return { name, id, roles, rights: new Rights(grantsOf(this.users, user)) };
    });
  }
}
