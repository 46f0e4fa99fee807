import { Client, Server, ServerCredentials, type ServiceError, credentials, status } from "@grpc/grpc-js";
import { loadFileDescriptorSetFromBuffer } from "@grpc/proto-loader";
import { afterEach, describe, expect, it } from "vitest";
import { errorInfoType, statusType } from "./error-types.ts";
import {
  WireReader,
  WireWriter,
  clients,
  decodeErrorDetails,
  encodeErrorDetails,
  isMalformed,
  lenient,
  packageDefinition,
  safeInteger,
  services,
} from "./index.ts";
import type { KVHandlers } from "./gen/messages.ts";

const cleanups: (() => void)[] = [];

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

describe("the service definitions", () => {
  it("list every quorate.v1 service, with the same objects as packageDefinition", () => {
    expect(Object.keys(services).toSorted()).toEqual([
      "Auth",
      "Autopilot",
      "Cluster",
      "Deployment",
      "Effect",
      "Failure",
      "Instance",
      "KV",
      "Lease",
      "Lock",
      "Machine",
      "Maintenance",
      "Peer",
      "Session",
      "Standby",
      "Watch",
    ]);
    for (const [name, service] of Object.entries(services)) {
      expect(packageDefinition[`quorate.v1.${name}`]).toBe(service);
      for (const [method, { path }] of Object.entries(service)) expect(path).toBe(`/quorate.v1.${name}/${method}`);
    }
  });

  it("have descriptors that name map entry types as protoc does", () => {
    const { fileDescriptorProtos } = services.KV.Get.requestType;
    const set = new WireWriter();
    for (const file of fileDescriptorProtos) set.bytes(1, file);
    const described = loadFileDescriptorSetFromBuffer(set.finish());
    expect(Object.keys(described)).toEqual(expect.arrayContaining(Object.keys(packageDefinition)));
    for (const name of ["quorate.v1.SessionError", "google.rpc.ErrorInfo"]) {
      expect(described[name]?.["type"]).toMatchObject({
        nestedType: [{ name: "MetadataEntry", options: { mapEntry: true } }],
        field: expect.arrayContaining([
          expect.objectContaining({ name: "metadata", typeName: expect.stringMatching(/\bMetadataEntry$/) }),
        ]),
      });
    }
  });

  it("have descriptors that list their imports", () => {
    const readStringFields = (file: Buffer, wanted: number): readonly string[] => {
      const texts: string[] = [];
      const reader = new WireReader(file);
      for (let field = reader.next(); field !== 0; field = reader.next()) {
        if (field === wanted) texts.push(reader.text());
        else reader.skip();
      }
      return texts;
    };
    const files = services.KV.Get.requestType.fileDescriptorProtos;
    const imports = Object.fromEntries(files.map((file) => [readStringFields(file, 1)[0], readStringFields(file, 3)]));
    expect(imports).toMatchObject({
      "quorate/v1/common.proto": [],
      "quorate/v1/auth.proto": ["quorate/v1/common.proto"],
      "google/rpc/status.proto": ["google/protobuf/any.proto"],
      "grpc/health/v1/health.proto": [],
    });
    expect(Object.keys(imports)).toEqual(expect.arrayContaining(Object.values(imports).flat()));
  });

  it("have descriptors with the proto field names and their JSON names", () => {
    expect(services.KV.Get.requestType.fileDescriptorProtos.join()).toMatch(/\bpeer_url\W+R\W+peerUrl/);
  });

  it("distinguish an empty value from a missing one", () => {
    const { responseSerialize, responseDeserialize } = services.KV.Get;
    expect(responseDeserialize(responseSerialize({ value: Buffer.of() })).value).toEqual(Buffer.of());
    expect(responseDeserialize(responseSerialize({})).value).toBeUndefined();
  });

  it("report which member of a oneof was sent, even an empty one", () => {
    const { requestSerialize, requestDeserialize } = services.KV.CompareAndSet;
    expect(requestDeserialize(requestSerialize({ revision: "" })).expected).toBe("revision");
    expect(requestDeserialize(requestSerialize({ absent: {} })).expected).toBe("absent");
    expect(requestDeserialize(requestSerialize({})).expected).toBeUndefined();
  });

  it.each<[string, number[], string]>([
    ["a string with a declared length of 4 GiB", [0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f, 0x01], "key ends beyond"],
    [
      "a string with a declared length of 4 GiB plus one byte",
      [0x0a, 0x81, 0x80, 0x80, 0x80, 0x10, 0x01],
      "key ends beyond",
    ],
    ["a string that is not UTF-8", [0x0a, 0x02, 0xff, 0xfe], "key is not valid UTF-8"],
    ["a lone surrogate", [0x0a, 0x03, 0xed, 0xa0, 0x80], "key is not valid UTF-8"],
    ["a string field encoded as a varint", [0x08, 0x01], "key has wire type 0"],
    ["a field number above the maximum", [0x8a, 0x80, 0x80, 0x80, 0x10, 0x01, 0x6b], "field number"],
    ["a truncated unknown field", [0x7a, 0x02, 0x00], "field 15 ends beyond"],
  ])("reject a request with %s", (_, bytes, problem) => {
    for (const { requestDeserialize } of [services.KV.Put, services.KV.Get, services.KV.Delete]) {
      expect(() => requestDeserialize(Buffer.from(bytes))).toThrow(problem);
    }
  });

  it("reject a request with a malformed nested message", () => {
    const { requestSerialize, requestDeserialize } = services.Cluster.Reconfigure;
    const bytes = requestSerialize({ members: [{ name: "n1", peerUrl: "http://a:1" }], options: { dryRun: true } });
    expect(requestDeserialize(bytes).members).toMatchObject([{ name: "n1" }]);
    bytes[bytes.indexOf("n1")] = 0xff;
    expect(() => requestDeserialize(bytes)).toThrow("name is not valid UTF-8");
    // The nested string is longer than its own message, but fits in the outer one.
    expect(() => requestDeserialize(Buffer.of(0x0a, 0x02, 0x0a, 0x05, 0x6b, 0x6b, 0x6b, 0x6b, 0x6b))).toThrow(
      "name ends beyond",
    );
  });

  it("skip an unknown field", () => {
    expect(services.KV.Get.requestDeserialize(Buffer.of(0x7a, 0x01, 0xff, 0x0a, 0x01, 0x6b)).key).toBe("k");
  });

  it("round-trip uint64 without rounding", () => {
    const { responseSerialize, responseDeserialize } = services.KV.Put;
    const version = "18446744073709551615";
    expect(responseDeserialize(responseSerialize({ version })).version).toBe(version);
  });
});

describe("safeInteger", () => {
  it.each([
    ["0", 0],
    ["9007199254740991", Number.MAX_SAFE_INTEGER],
    ["9007199254740992", undefined],
    ["18446744073709551615", undefined],
    ["", undefined],
  ])("converts the decoded uint64 %j to %s", (received, expected) => {
    expect(safeInteger(received)).toBe(expected);
  });
});

describe("gRPC error details", () => {
  const details = { code: 9, message: "not that one", reason: "REVISION_MISMATCH", metadata: { current: "1.2.x" } };

  it("round-trip through encoding and decoding", () => {
    expect(decodeErrorDetails(encodeErrorDetails(details))).toEqual(details);
  });

  it("keep the reason and stay within 4 KiB if the message and metadata are large", () => {
    const bytes = encodeErrorDetails({ ...details, message: "ü".repeat(9_000), metadata: { key: "k".repeat(9_000) } });
    expect(bytes.length).toBeLessThanOrEqual(4_096);
    expect(decodeErrorDetails(bytes)).toMatchObject({ code: 9, reason: "REVISION_MISMATCH", metadata: {} });
  });

  it("decode as undefined if they are from another domain, missing or malformed", () => {
    const foreign = Buffer.from(errorInfoType.serialize({ reason: "REVISION_MISMATCH", domain: "example.com" }));
    const url = "type.googleapis.com/google.rpc.ErrorInfo";
    expect(decodeErrorDetails(statusType.serialize({ details: [{ type_url: url, value: foreign }] }))).toBeUndefined();
    expect(decodeErrorDetails(statusType.serialize({ code: 3, message: "m" }))).toBeUndefined();
    expect(decodeErrorDetails(Buffer.of(0xff, 0x01))).toBeUndefined();
  });
});

describe("a service wrapped with lenient()", () => {
  it("passes a malformed message to its handler, and decodes valid ones normally", async () => {
    const server = new Server();
    cleanups.push(() => server.forceShutdown());
    const Get: KVHandlers["Get"] = ({ request }, reply) => {
      if (isMalformed(request)) reply({ code: status.INVALID_ARGUMENT, details: request.malformed.message });
      else reply(null, { revision: request.key });
    };
    server.addService(lenient(services.KV), { Get });
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) => {
        if (error === null) resolve(bound);
        else reject(error);
      });
    });

    const kv = new clients.KV(`127.0.0.1:${port}`, credentials.createInsecure());
    cleanups.push(() => kv.close());
    const result = await new Promise((resolve) =>
      kv.get({ key: "k" }, (error, response) => resolve(error ?? response)),
    );
    expect(result).toMatchObject({ revision: "k" });

    const raw = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    cleanups.push(() => raw.close());
    const error = await new Promise<ServiceError | null>((resolve) => {
      const identity = (bytes: Buffer): Buffer => bytes;
      raw.makeUnaryRequest(services.KV.Get.path, identity, identity, Buffer.of(0xff, 0x01), (failure) =>
        resolve(failure),
      );
    });
    expect(error).toMatchObject({ code: status.INVALID_ARGUMENT, details: expect.stringContaining("wire type") });
  });

  it("marks only undecodable requests as malformed, not objects with a `malformed` property", () => {
    expect(isMalformed(lenient(services.KV).Get.requestDeserialize(Buffer.of(0xff, 0x01)))).toBe(true);
    // The two inputs are a string that extends beyond the message, and a known field with an invalid wire type.
    expect(isMalformed(lenient(services.KV).Get.requestDeserialize(Buffer.of(0x0a, 0x7f, 0x6b)))).toBe(true);
    expect(isMalformed(lenient(services.KV).Get.requestDeserialize(Buffer.of(0x0f, 0x01, 0x6b)))).toBe(true);
    expect(isMalformed(lenient(services.KV).Get.requestDeserialize(Buffer.of()))).toBe(false);
    for (const request of [undefined, null, "malformed", {}, { malformed: "text" }]) {
      expect(isMalformed(request)).toBe(false);
    }
  });
});
