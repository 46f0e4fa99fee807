import { type EmbeddedNode, open } from "./open.ts";

// This `node:cluster` worker opens a node and sends its URLs, or the reason why it could not start, to the primary.

const { NAME: name, DIR: dir, URL: listen = "" } = process.env;
const result = await open({ name, dir, listen, http: "http://127.0.0.1:0" }).then(
  ({ url, httpUrl }: EmbeddedNode) => ({ url, httpUrl }),
  ({ reason }: { readonly reason: string }) => ({ reason }),
);
process.send?.(result);
