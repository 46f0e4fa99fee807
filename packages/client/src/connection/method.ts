import type { CallFailure } from "./session-call.ts";
/** The part of a generated method definition that a call needs. */
export interface Method<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** The result of a call: the response, or the reason there is none. */
export type CallResult<Response> =
  { readonly kind: "answered"; readonly response: Response } | Exclude<CallFailure, { readonly kind: "unsupported" }>;

/** The target of unary calls. */
export interface Callee {
  unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limitMs: number,
    signal: AbortSignal,
    limitMsMax?: number,
  ): Promise<CallResult<Response>>;
}
