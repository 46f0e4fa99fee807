import { createServer } from "node:http2";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";

// The equivalent of machines/actors.ts for Restate. Takes the path of the SDK, and sends its URL to the parent.

/** The SDK is not a dependency of this repository, so the parts in use are declared here. */
interface Sdk {
  object(definition: object): unknown;
  workflow(definition: object): unknown;
  readonly handlers: { readonly object: { shared(handler: unknown): unknown } };
  createEndpointHandler(options: { services: unknown[] }): () => void;
}

interface Context {
  get(key: string): Promise<number | null>;
  set(key: string, value: number): void;
  run(name: string, effect: () => Promise<number>): Promise<number>;
  objectSendClient(definition: { name: string }, id: string): { add(): void };
}

const sdk = createRequire(import.meta.url)(process.argv[2] ?? "") as Sdk;

async function read(context: Context): Promise<number> {
  return (await context.get("count")) ?? 0;
}

async function add(context: Context): Promise<number> {
  const count = (await read(context)) + 1;
  context.set("count", count);
  return count;
}

function send(context: Context, to: string): Promise<number> {
  context.objectSendClient({ name: "counter" }, to).add();
  return add(context);
}

async function run(context: Context, input: number): Promise<number> {
  const double = (value: number): Promise<number> => context.run("double", async () => 2 * value);
  return await double(await double(await double(input)));
}

const services = [
  sdk.object({ name: "counter", handlers: { add, send, read: sdk.handlers.object.shared(read) } }),
  sdk.workflow({ name: "workflow", handlers: { run } }),
];
const server = createServer(sdk.createEndpointHandler({ services }));
process.on("disconnect", () => process.exit(0));
server.listen(0, "127.0.0.1", () => process.send?.(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
