// An import never sees the exit code of the export, so it must tell a failed or truncated one from the bytes alone.
// Two of these markers are white space, which other programs that read JSON Lines ignore.

/** The whole output of an export without keys. An export that fails at its start leaves no bytes. */
export const emptyExport = " ";

/** Ends the object in every line but the last. */
export const continuedEnd = "\t}";

/** The only field of the line that a failed export appends to its output. */
export const incompleteField = "exportFailed";
