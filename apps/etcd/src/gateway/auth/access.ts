import type { Caller } from "../../store/auth/format.ts";
import type { Permissions } from "../../store/permissions.ts";
import type { Command } from "../../store/commands.ts";
import type { Sparse } from "../../wire/codec.ts";
import { etcdError, isEtcdError } from "../../wire/errors.ts";
import type { Response } from "../../wire/messages.ts";
import type { CallContext } from "../api.ts";
import type { Replica } from "../replica.ts";
import { Tokens } from "./tokens.ts";

type Context = Pick<CallContext, "credentials"> | undefined;

/** Identifies clients. A read is authorized by the state that it reads, and a write by the state that applies it (E8). */
export class Access {
  readonly tokens: Tokens;
  readonly #replica: Replica;

  constructor(replica: Replica, tokenTtlMs: number = 300_000) {
    this.tokens = new Tokens(tokenTtlMs);
    this.#replica = replica;
  }

  /** If false, the client may have authenticated at a gateway that is ahead, so this one must catch up to decide. */
  recognizes(context: Context): boolean {
    const { auth } = this.#replica.store;
    if (!auth.isEnabled) return true;
    const caller = this.#identify(context);
    return caller !== undefined && caller.tokenRevision <= auth.revision && auth.users.has(caller.name);
  }

  /** Undefined if the client is anonymous or authentication is disabled. Throws if its token is invalid. */
  callerOf(context: Context): Caller | undefined {
    if (!this.#replica.store.auth.isEnabled) return undefined;
    const caller = this.#identify(context);
    if (caller === undefined && context?.credentials?.token !== undefined) throw etcdError("invalidToken");
    return caller;
  }

  /** The client's permissions in the local state. Use them before the next `await`. */
  permissions(context: Context): Permissions {
    return this.#replica.store.permissionsOf(this.callerOf(context));
  }

  /** Catches up with the log, and rejects unless the client has the root role. */
  async requireRoot(context: Context): Promise<void> {
    await this.#replica.sync();
    this.permissions(context).requireRoot();
  }

  /** Submits a command in the client's name. */
  async write<Message extends Response>(command: Sparse<Command>, context: Context): Promise<Message> {
    const replica = this.#replica;
    if (!this.recognizes(context)) await replica.sync();
    const caller = this.callerOf(context);
    // Anonymous clients must not be able to fill the log.
    if (caller === undefined && replica.store.auth.isEnabled) throw etcdError("userEmpty");
    try {
      return await replica.write(caller ? { ...command, caller } : command);
    } catch (error) {
      // Authentication was enabled meanwhile, so the command lacked its caller, and had no effect.
      if (caller || !replica.store.auth.isEnabled || !isEtcdError(error, "userEmpty")) throw error;
      return await this.write(command, context);
    }
  }

  #identify(context: Context): Caller | undefined {
    const { token, commonName, receivedAt = 0 } = context?.credentials ?? {};
    if (token !== undefined) return this.tokens.verify(this.#replica.store, token, receivedAt);
    return commonName ? { name: commonName, tokenRevision: 0 } : undefined;
  }
}
