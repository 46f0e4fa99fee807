/** The prefix of the registers that hold keys. */
export const keyPrefix = "kv/";
