import { hangMs } from "@quorate/harness/wait";

/** For tests in which no request may time out. The timeout also paces some background retries. */
export const longTimeoutFlags: readonly string[] = ["--request-timeout", `${hangMs}ms`];
