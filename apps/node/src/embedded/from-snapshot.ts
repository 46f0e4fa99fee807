/**
 * An option of `open()` for quorate-etcd, which loads a snapshot after it has created its cluster. Like any restored
 * cluster, that one is not stopped by the members of the old one (R56).
 */
export const fromSnapshot: unique symbol = Symbol.for("quorate.fromSnapshot");
