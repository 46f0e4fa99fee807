/**
 * An option of `open()` for quorate-etcd, which loads a snapshot after it has created its cluster. Its value is the
 * snapshot's `RestoreOrigin`. Like any restored cluster, that one is not stopped by the members of its origin (R56).
 */
export const fromSnapshot: unique symbol = Symbol.for("quorate.fromSnapshot");
