/**
 * Applies the client's rules for advertised URLs to a subcommand that contacts every member itself. A URL that may not be
 * used is reported as unreachable, with the cause.
 */
export function permitted<Answer>(
  endpoints: readonly string[],
  discovery: boolean,
  ask: (endpoint: string) => Promise<Answer>,
): (endpoint: string) => Promise<Answer> {
  return async (endpoint) => {
    if (endpoints.includes(endpoint)) return ask(endpoint);
    // Imported lazily to keep the startup of other commands fast.
    const [{ QuorateError }, { isDowngrade }] = await Promise.all([
      import("@quorate/client"),
      import("@quorate/client/tls"),
    ]);
    if (discovery && !isDowngrade(endpoint, endpoints)) return ask(endpoint);
    const cause = discovery ? "it is a plaintext URL that is not in --endpoints" : "discovery is disabled";
    throw new QuorateError(`${endpoint} was not contacted: ${cause}`, {
      reason: "UNREACHABLE",
      outcome: "not-applied",
      retryable: false,
      code: unavailable,
      metadata: { endpoint },
    });
  };
}

/** The gRPC status code. */
const unavailable = 14;
