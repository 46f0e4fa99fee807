import type { Message } from "../../world/index.ts";

/** One choice of the search: a sequence of simulation actions that can be treated as atomic. */
export type Choice =
  | { readonly kind: "start" | "call" | "give-up" | "restart"; readonly general: number }
  | { readonly kind: "wipe"; readonly acceptor: number }
  | {
      readonly kind: "deliver";
      readonly acceptor: number;
      /** A request equivalent to the one delivered. */
      readonly message: Message;
      /** The index of the client that is waiting for the response, or -1. */
      readonly general: number;
      /** Whether the response reaches the client immediately. Otherwise it is lost. */
      readonly isAnswered: boolean;
      /** Whether a copy of the request stays in flight. */
      readonly isCopied: boolean;
    };
