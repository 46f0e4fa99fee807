/** The run has reached the maximum number of moments. */
export class RunTooLongError extends Error {
  override readonly name = "RunTooLongError";
}

/** A link is invalid or has an unsupported version. The message describes the problem. */
export class RunLinkError extends Error {
  override readonly name = "RunLinkError";
}

/** A moment's action is not possible in the preceding world, for example in a manually edited link. */
export class ImpossibleMomentError extends Error {
  override readonly name = "ImpossibleMomentError";
  /** The first impossible moment on the path. */
  readonly moment: number;
  readonly why: string;

  constructor(moment: number, why: string) {
    super(`event ${moment} of this run cannot be replayed: ${why}`);
    this.moment = moment;
    this.why = why;
  }
}
