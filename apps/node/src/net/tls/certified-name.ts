import type { TLSSocket } from "node:tls";

interface Certificate {
  readonly subject?: { readonly CN?: string | string[] };
}

/** Common names are cached per connection, because parsing a certificate takes longer than most RPCs. */
const names = new WeakMap<object, string | undefined>();

/** The common name of a connection's verified certificate. */
export function verifiedCommonName(
  socket: Partial<Pick<TLSSocket, "authorized" | "getPeerCertificate">>,
): string | undefined {
  return cachedCommonName(socket, () => (socket.authorized === true ? socket.getPeerCertificate?.() : undefined));
}

/** Like {@link verifiedCommonName}, for any object that identifies the connection. */
export function cachedCommonName(connection: object, certificate: () => Certificate | undefined): string | undefined {
  if (names.has(connection)) return names.get(connection);
  const name = certificate()?.subject?.CN;
  const known = typeof name === "string" && name !== "" ? name : undefined;
  names.set(connection, known);
  return known;
}
