import { createHmac, randomBytes } from "node:crypto";
import { BoundedMap } from "@quorate/primitives";
import { isSameSecret } from "../../log/secrets.ts";
import type { Caller } from "../../store/auth/format.ts";
import type { Store } from "../../store/store.ts";
import { asBuffer } from "../../wire/codec.ts";

const sessionsMax = 100_000;

interface Session extends Caller {
  /** When the token was issued, or last used at this gateway. */
  usedAt: number;
}

export function newTokenKey(): string {
  return randomBytes(32).toString("base64url");
}

type PeerVerb = "countdowns" | "take over";

/** A request to another gateway of the namespace. Clients cannot sign it (E8). */
export function signedRequest(verb: PeerVerb, store: Store, namespace: string): Buffer {
  const text = `${verb} ${store.clusterId} ${namespace}`;
  return Buffer.from(store.auth.isEnabled ? `${text} ${sign(store, text)}` : text);
}

export function isSignedRequest(request: Uint8Array, verb: PeerVerb, store: Store, namespace: string): boolean {
  const hasVerb = asBuffer(request).toString("latin1", 0, verb.length) === verb;
  return hasVerb && isSameSecret(request, signedRequest(verb, store, namespace));
}

function sign(store: Store, text: string): string {
  return createSigner(store).update(text).digest("base64url");
}

/** A restored backup has the same key, but another cluster ID. */
function createSigner({ auth, clusterId }: Store): ReturnType<typeof createHmac> {
  return createHmac("sha256", auth.settings.tokenKey).update(`${clusterId}\n`);
}

/**
 * Tokens are signed and not stored, so every gateway accepts them without a write. As with etcd's simple tokens, each
 * use extends a token at that gateway; some clients authenticate only once.
 */
export class Tokens {
  readonly #ttlMs: number;
  readonly #sessions = new BoundedMap<string, Session>(sessionsMax);

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  /** Binds one token to the current state. Its lifetime starts when the result is called, because a login can queue. */
  prepare(store: Store, name: string): () => string {
    const [{ revision }, signer] = [store.auth, createSigner(store)];
    return () => {
      const claims = [Buffer.from(name).toString("base64url"), revision, Date.now()].join(".");
      return `${claims}.${signer.update(claims).digest("base64url")}`;
    };
  }

  /** Returns undefined if the token is forged or revoked, or had expired when it was received. */
  verify(store: Store, token: string, receivedAt: number): Caller | undefined {
    const session = this.#sessions.get(token) ?? parse(store, token);
    if (session === undefined || receivedAt > session.usedAt + this.#ttlMs || store.auth.isRevoked(session))
      return undefined;
    session.usedAt = Math.max(session.usedAt, Date.now());
    this.#sessions.set(token, session);
    return session;
  }
}

function parse(store: Store, token: string): Session | undefined {
  const [, claims, name = "", revision, issuedAt, signature = ""] =
    /^(([\w-]+)\.(\d+)\.(\d+))\.(.+)$/.exec(token) ?? [];
  if (claims === undefined || !isSameSecret(signature, sign(store, claims))) return undefined;
  return { name: Buffer.from(name, "base64url").toString(), tokenRevision: Number(revision), usedAt: Number(issuedAt) };
}
