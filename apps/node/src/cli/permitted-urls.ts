/**
 * Applies the client's rules for advertised URLs to a subcommand that contacts every member itself. A URL that may not be
 * used is reported as unreachable, with the cause.
 */
export function restrictToPermittedUrls<Response>(
  endpoints: readonly string[],
  discovery: boolean,
  send: (endpoint: string) => Promise<Response>,
): (endpoint: string) => Promise<Response> {
  return async (endpoint) => {
    if (endpoints.includes(endpoint)) return send(endpoint);
    // Imported lazily to keep the startup of other commands fast.
    const [{ QuorateError }, { isDowngrade }] = await Promise.all([
      import("@quorate/client"),
      import("@quorate/client/tls"),
    ]);
    if (discovery && !isDowngrade(endpoint, endpoints)) return send(endpoint);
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
