import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";

/** Sends a request and reads the whole response. Unlike `fetch`, it accepts certificates and an agent. */
export async function httpRequest(
  url: string,
  options: https.RequestOptions,
  body?: string,
): Promise<{ readonly status: number; readonly headers: http.IncomingHttpHeaders; readonly body: string }> {
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    (url.startsWith("https:") ? https : http).request(url, options, resolve).on("error", reject).end(body);
  });
  return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
}
