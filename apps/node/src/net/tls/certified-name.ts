interface Certificate {
  readonly subject?: { readonly CN?: string | string[] };
}

/** Common names are cached per connection, because parsing a certificate takes longer than most RPCs. */
const names = new WeakMap<object, string | undefined>();

/** The common name of a connection's verified certificate. `connection` is any object that identifies it. */
export function cachedCommonName(connection: object, certificate: () => Certificate | undefined): string | undefined {
  return names.getOrInsertComputed(connection, () => {
    const name = certificate()?.subject?.CN;
    return typeof name === "string" && name !== "" ? name : undefined;
  });
}
