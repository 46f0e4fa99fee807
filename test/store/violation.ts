/** The ways in which a store can differ from the model. */
export type ViolationKind =
  | "stale get"
  | "wrong get"
  | "deleted key listed"
  | "wrong page"
  | "wrong head"
  | "lost snapshot"
  | "hidden failure"
  | "unexpected error";

/** A result that the model does not allow. */
export class Violation extends Error {
  readonly kind: ViolationKind;

  constructor(kind: ViolationKind, detail: string) {
    super(`${kind}: ${detail}`);
    this.kind = kind;
  }
}
