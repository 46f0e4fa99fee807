import { type Signal, signal } from "@preact/signals";

/** The caller, as the node sees it (`/v1/whoami`). */
export interface Identity {
  /** Undefined while authentication is disabled. */
  readonly user: string | undefined;
  readonly permissions: readonly { readonly right: string; readonly on: string; readonly isPrefix: boolean }[];
}

export type Session =
  /** Without a token, the node may accept the browser's client certificate, or need no credentials. */
  | { readonly kind: "open"; readonly token: string | undefined; readonly identity?: Identity }
  /** The page shows the sign-in form. There is no `rejection` after a sign-out. */
  | { readonly kind: "closed"; readonly rejection?: Rejection };

/** The node's reason for refusing the credentials. A first visit without any is no error. */
export interface Rejection {
  readonly detail: string;
  readonly wasSignedIn: boolean;
}

/** The credentials of this browser tab. */
export const session: Signal<Session> = signal({ kind: "open", token: loadToken() });

/** The token that requests are sent with. */
export function currentToken(): string | undefined {
  const current = session.peek();
  return current.kind === "open" ? current.token : undefined;
}

/** Uses a token until the tab closes. Without one, the browser's own credentials apply. */
export function openSession(token: string | undefined): void {
  saveToken(token);
  session.value = { kind: "open", token };
}

/** Forgets the token, and shows the sign-in form. */
export function closeSession(): void {
  saveToken(undefined);
  session.value = { kind: "closed" };
}

/** Ends the session, unless the rejected request belongs to an earlier one. */
export function recordRejection(token: string | undefined, detail: string): void {
  const current = session.peek();
  if (current.kind === "closed" || current.token !== token) return;
  saveToken(undefined);
  const wasSignedIn = token !== undefined || current.identity?.user !== undefined;
  session.value = { kind: "closed", rejection: { detail, wasSignedIn } };
}

export function recordIdentity(identity: Identity): void {
  const current = session.peek();
  if (current.kind === "open") session.value = { ...current, identity };
}

/** A proxy may serve several clusters under one origin, and none may receive the token of another. */
function storageKey(): string {
  return `quorate-token ${new URL(".", location.href).pathname}`;
}

function loadToken(): string | undefined {
  try {
    return sessionStorage.getItem(storageKey()) ?? undefined;
  } catch {
    return undefined;
  }
}

function saveToken(token: string | undefined): void {
  try {
    if (token === undefined) sessionStorage.removeItem(storageKey());
    else sessionStorage.setItem(storageKey(), token);
  } catch {
    // If storage is blocked, the session ends with the next reload.
  }
}
