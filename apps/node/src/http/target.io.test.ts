import { expect, it } from "vitest";
import { createRestFixture, sendRawRequests } from "./rest.test-support.ts";

// Uses a raw connection, because HTTP clients normalize the URL.
const put = (target: string) => `PUT ${target} HTTP/1.1\r\nhost: localhost\r\ncontent-length: 1\r\n\r\nv`;

it.each([
  ["/v1/%6Bv/color", "color"],
  ["http://localhost:4280/v1/kv/color", "color"],
  ["HTTP://127.0.0.1/%76%31/kv/%63olor", "color"],
  ["/v1/kv/a#b", "a#b"],
  ["/v1/kv/../%2E%2E/k", "../../k"],
  ["/v1/kv//k/", "/k/"],
  ["/v1/kv/%25%32%46", "%2F"],
])("a PUT to the request target %s writes the key %s", async (target, key) => {
  const node = createRestFixture();
  expect((await sendRawRequests(node, [put(target)], 1))[0]).toMatch(/^201 /);
  expect([...node.replica.registers.keys()]).toEqual([`kv/${key}`]);
});

it.each([
  ["//v1/kv/color", 404],
  ["/v1//kv/color", 404],
  ["/v1/kv%2Fcolor", 404],
  ["/x/../v1/kv/color", 404],
  ["/v1/kv/really?", 400],
  ["/v1/kv/%E9", 400],
  ["/v1/kv/café", 400],
  ["http://evil.example/v1/kv/color", 421],
  ["http://localhost:4280", 404],
])("a PUT to the request target %s returns %d and writes nothing", async (target, status) => {
  const node = createRestFixture();
  expect((await sendRawRequests(node, [put(target)], 1))[0]).toMatch(new RegExp(`^${status} `));
  expect(node.replica.registers.size).toBe(0);
});
