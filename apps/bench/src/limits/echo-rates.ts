import { Client, credentials } from "@grpc/grpc-js";
import { hangMs, withTimeout } from "@quorate/harness/wait";
import { forkModule, nextMessage } from "../fork.ts";
import { runH2load } from "../generators/h2load.ts";
import { echo } from "./echo.ts";

const END_WITHIN_MS = 10_000;
const UNARY_IN_FLIGHT = 256;
/** The items per stream message, and the messages in flight. */
const ITEMS_IN_MESSAGE = 64;
const MESSAGES_IN_FLIGHT = 16;

/** Items per second. `plain` is the unary rate under h2load, if that is installed. */
export interface EchoRates {
  readonly unary: number;
  readonly plain: number | undefined;
  readonly stream: number;
}

/** Measures the throughput of grpc-js with an echo handler, one client process and one server process. */
export async function measureEchoRates(valueBytes: number, measureMs: number, hasH2load: boolean): Promise<EchoRates> {
  const child = forkModule("limits/echo-server");
  try {
    const port = Number(await withTimeout("the echo server to start", hangMs, nextMessage(child)));
    const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { "grpc.enable_channelz": 0 });
    try {
      const limitMs = 2 * measureMs + END_WITHIN_MS;
      const unary = await withTimeout(
        "the unary echo",
        limitMs,
        measureUnaryRate(client, Buffer.alloc(valueBytes), measureMs),
      );
      const message = Buffer.alloc(valueBytes * ITEMS_IN_MESSAGE);
      const messages = await withTimeout("the stream echo", limitMs, measureStreamRate(client, message, measureMs));
      const plain = hasH2load ? await measureH2loadRate(port, Buffer.alloc(valueBytes), measureMs) : undefined;
      return { unary, plain, stream: messages * ITEMS_IN_MESSAGE };
    } finally {
      client.close();
    }
  } finally {
    await child.kill();
  }
}

async function measureUnaryRate(client: Client, bytes: Buffer, measureMs: number): Promise<number> {
  const { path, requestSerialize, responseDeserialize } = echo.Unary;
  const call = (): Promise<void> =>
    new Promise((resolve, reject) => {
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, bytes, (error) => {
        if (error === null) resolve();
        else reject(error);
      });
    });
  return await measureRate(UNARY_IN_FLIGHT, measureMs, call);
}

async function measureH2loadRate(port: number, message: Buffer, measureMs: number): Promise<number> {
  const url = `http://127.0.0.1:${port}${echo.Unary.path}`;
  const load = { calls: [{ url, message }], inFlight: UNARY_IN_FLIGHT, warmUpMs: measureMs, measureMs };
  return (await runH2load(load)).perSecond;
}

async function measureStreamRate(client: Client, bytes: Buffer, measureMs: number): Promise<number> {
  const { path, requestSerialize, responseDeserialize } = echo.Stream;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  const waiting: PromiseWithResolvers<void>[] = [];
  stream.on("data", () => waiting.shift()?.resolve());
  stream.on("error", (error: Error) => {
    for (const one of waiting.splice(0)) one.reject(error);
  });
  const send = (): Promise<void> => {
    const response = Promise.withResolvers<void>();
    waiting.push(response);
    stream.write(bytes);
    return response.promise;
  };
  try {
    return await measureRate(MESSAGES_IN_FLIGHT, measureMs, send);
  } finally {
    stream.end();
  }
}

/** Measures calls of `act` per second at this concurrency, after a warm-up of the same length. */
async function measureRate(inFlight: number, measureMs: number, act: () => Promise<void>): Promise<number> {
  const countFrom = performance.now() + measureMs;
  const endAt = countFrom + measureMs;
  let count = 0;
  const callUntilEnd = async (): Promise<void> => {
    for (let now = 0; now < endAt; ) {
      await act();
      now = performance.now();
      if (now >= countFrom && now < endAt) count += 1;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, callUntilEnd));
  return (count * 1_000) / (endAt - countFrom);
}
