import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "./rest.test-support.ts";

const computeDigest = (hash: string, body: string) => createHash(hash).update(body).digest("base64");
const headersFor = (body: string) => [
  { "content-md5": computeDigest("md5", body) },
  { digest: `MD5=${computeDigest("md5", body)},SHA-256=${computeDigest("sha256", body)}` },
  { "content-digest": `unixsum=:AAAA:, sha-512=:${computeDigest("sha512", body)}:` },
  { "repr-digest": `sha-256=:${computeDigest("sha256", body)}:` },
];

it.each(headersFor("value"))("a PUT whose body matches the digest header %o is accepted", async (headers) => {
  const { request } = createRestFixture();
  expect((await request("PUT", "/v1/kv/k", { payload: "value", headers })).status).toBe(201);
});

it.each(headersFor("other"))(
  "a PUT whose body does not match the digest header %o is rejected, even if the body is empty",
  async (headers) => {
    const { request, replica } = createRestFixture();
    for (const payload of ["value", ""]) {
      const response = await request("PUT", "/v1/kv/k", { payload, headers });
      expect(response).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
      expect(response.problem?.["detail"]).toContain(`${payload.length} bytes`);
    }
    expect(replica.registers.size).toBe(0);
  },
);
