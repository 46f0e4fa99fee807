import { hangMs } from "@quorate/harness/wait";

/** Sends a JSON request. Rejects unless the status is 2xx. An empty response is returned as an empty object. */
export async function fetchJson<Result>(
  method: string,
  url: string,
  body?: object,
  headers: Readonly<Record<string, string>> = {},
): Promise<Result> {
  const signal = AbortSignal.timeout(hangMs);
  const response = await fetch(url, { method, headers, signal, ...(body && { body: JSON.stringify(body) }) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url} returned ${response.status}: ${text}`);
  return JSON.parse(text || "{}") as Result;
}
