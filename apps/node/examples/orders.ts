import { type IncomingMessage, createServer } from "node:http";
import { text } from "node:stream/consumers";
import { defineMachine, reject } from "@quorate/machine";
import { QuorateError, open } from "@quorate/node";
import { z } from "zod";

// A web service of three processes that keep its orders themselves. Start it three times, with NAME=a, b and c:
//
//   NAME=a PORT=8080 PEERS='{"a":"http://127.0.0.1:4271","b":"http://127.0.0.1:4272","c":"http://127.0.0.1:4273"}' \
//     node orders.ts
//
//   curl -d '{"item":"tea","count":2}' http://127.0.0.1:8080/orders/7/set
//   curl -X POST http://127.0.0.1:8080/orders/7/pay
//   curl http://127.0.0.1:8080/orders/7

interface Order {
  readonly items: Readonly<Record<string, number>>;
  readonly isPaid: boolean;
}

const empty: Order = { items: {}, isPaid: false };

const order = defineMachine({
  name: "order",
  initial: empty,
  transitions: {
    set: {
      input: z.object({ item: z.string().min(1), count: z.number().int().min(0) }),
      apply: (state, { item, count }) => {
        if (state.isPaid) return reject("PAID");
        const items = { ...state.items, [item]: count };
        return { state: { ...state, items }, output: items };
      },
    },
    pay: { apply: (state) => ({ state: { ...state, isPaid: true }, output: state.items }) },
  },
});

const { NAME: name = "a", PORT: port = "8080", DIR: dir = `orders-${name}`, PEERS = "" } = process.env;
const peers = z.record(z.string(), z.string()).parse(JSON.parse(PEERS));
const db = await open({ name, dir, peers, machines: [order], logLevel: "warn" });

/** Handles a request and returns the response body. */
async function handleRequest(request: IncomingMessage): Promise<unknown> {
  const { method, url = "" } = request;
  const [, id, transition] = /^\/orders\/([\w-]+)(?:\/(\w+))?$/.exec(url) ?? [];
  if (id === undefined) throw new Error(`there is nothing at ${url}`);
  if (method === "GET") return (await db.machine(order, id).get()).state;
  const body = await text(request);
  return (await db.machine("order", id).execute(transition ?? "", body === "" ? undefined : JSON.parse(body))).output;
}

/** Maps an error to an HTTP status. Only 504 means that the order may have changed. */
function httpStatusOf(error: unknown): number {
  if (!(error instanceof QuorateError)) return 400;
  if (error.outcome === "unknown") return 504;
  return error.retryable ? 503 : 409;
}

const server = createServer((request, response) => {
  const reply = (status: number, content: unknown): void => {
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(content));
  };
  handleRequest(request).then(
    (content) => reply(200, content),
    (error: Error) => reply(httpStatusOf(error), { error: error.message }),
  );
});
server.listen(Number(port), "127.0.0.1", () => process.stdout.write(`orders at http://127.0.0.1:${port}\n`));

// Finish the requests in flight, then close the node. The process exits once the event loop is empty.
process.once("SIGTERM", () => server.close(() => void db.close()));
// A failed node no longer serves requests, so exit and let the supervisor restart the process.
const { reason } = await db.closed;
if (reason !== "closed") process.exit(1);
