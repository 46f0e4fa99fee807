declare const brand: unique symbol;

/** A branded string type. Strings with different brands are not assignable to each other. */
export type Brand<Name extends string> = string & { readonly [brand]: Name };

/** The random id that a process generates at startup and puts in its ballots (R1). It is never reused. */
export type ProposerId = Brand<"ProposerId">;

/** The random id that a store receives when it is formatted. It identifies an acceptor (R12). */
export type StoreId = Brand<"StoreId">;
