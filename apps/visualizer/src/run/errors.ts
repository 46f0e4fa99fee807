/** The run has reached the maximum number of recorded actions. */
export class RunTooLongError extends Error {
  override readonly name = "RunTooLongError";
}

/** A link is invalid or has an unsupported version. The message describes the problem. */
export class RunLinkError extends Error {
  override readonly name = "RunLinkError";
}

/** A recorded action cannot be applied to the preceding state, for example in a manually edited link. */
export class ImpossibleMomentError extends Error {
  override readonly name = "ImpossibleMomentError";
  /** The id of the first action on the path that cannot be applied. */
  readonly moment: number;
  readonly why: string;

  constructor(moment: number, why: string) {
    super(`event ${moment} of this run cannot be replayed: ${why}`);
    this.moment = moment;
    this.why = why;
  }
}
