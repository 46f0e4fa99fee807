import type { TLSSocket } from "node:tls";

interface Certificate {
  readonly subject?: { readonly CN?: string | string[] };
}

/** To read a certificate takes longer than most calls do, and a connection has one for all of them. */
const names = new WeakMap<object, string | undefined>();

/** The common name of the certificate that was checked for a connection. */
export function certifiedName(
  socket: Partial<Pick<TLSSocket, "authorized" | "getPeerCertificate">>,
): string | undefined {
  return nameOnce(socket, () => (socket.authorized === true ? socket.getPeerCertificate?.() : undefined));
}

/** The same for whatever stands for the connection. */
export function nameOnce(connection: object, certificate: () => Certificate | undefined): string | undefined {
  if (names.has(connection)) return names.get(connection);
  const name = certificate()?.subject?.CN;
  const known = typeof name === "string" && name !== "" ? name : undefined;
  names.set(connection, known);
  return known;
}
