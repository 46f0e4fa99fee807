import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readOptions } from "./options.ts";
import { type CommandLine, type Environment, mergeFlagSources, UsageError } from "./sources.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-options-"));
afterAll(() => rmSync(folder, { recursive: true }));

function parseOptions(commandLine: CommandLine, environment: Environment = {}) {
  return readOptions(mergeFlagSources(commandLine, environment), "host.example");
}

function writeConfigFile(content: unknown): string {
  const file = join(folder, `${crypto.randomUUID()}.json`);
  writeFileSync(file, typeof content === "string" ? content : JSON.stringify(content));
  return file;
}

const withoutTls = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };

describe.each([
  ["wait-to-join", "QUORATE_WAIT_TO_JOIN", "standby"],
  ["standby", "QUORATE_STANDBY", "wait-to-join"],
])("--%s", (flag, variable, otherName) => {
  it("makes the node wait to be added, as a flag, a variable or a configuration key", () => {
    const modes = [
      parseOptions({ [flag]: true }, { QUORATE_FORM: "1" }),
      parseOptions({}, { [variable]: "true" }),
      parseOptions({ "config-file": writeConfigFile({ [flag]: true }) }),
      parseOptions({ [flag]: true, [otherName]: true }),
    ];
    for (const { bootstrapMode } of modes) expect(bootstrapMode).toEqual({ kind: "wait-to-join" });
  });

  it("overrides its other name in a source of lower precedence", () => {
    const file = writeConfigFile({ [otherName]: true });
    expect(parseOptions({ "config-file": file }, { [variable]: "false" }).bootstrapMode).toEqual({ kind: "none" });
  });
});

describe("readOptions", () => {
  it("applies the defaults that --help documents", () => {
    expect(parseOptions({})).toEqual({
      name: "host.example",
      dataDirectory: join(process.cwd(), "host.example.quorate"),
      listen: { host: "127.0.0.1", port: 4270 },
      listenHttp: { host: "127.0.0.1", port: 4280 },
      advertiseUrl: undefined,
      bootstrapMode: { kind: "none" },
      machineFiles: [],
      requestTimeoutMs: 5_000,
      reconfigTimeoutMs: 10_000,
      valueBytesMax: 1024 ** 2,
      insecure: false,
      tls: {
        clients: withoutTls,
        peers: { ...withoutTls, allowedNames: undefined },
        minVersion: "TLSv1.2",
      },
      allowedHosts: [],
      corsOrigins: [],
      logLevel: "info",
      slowMs: 300,
      logFormat: "json",
    });
  });

  it("derives a valid node name from any host name", () => {
    expect(readOptions(new Map(), "-ä b_1").name).toBe("b_1");
    expect(readOptions(new Map(), "...").name).toBe("node");
    expect(readOptions(new Map(), `a${"b".repeat(99)}`).name).toHaveLength(64);
  });

  it.each<[CommandLine, object]>([
    [{ "data-dir": "/d" }, { dataDirectory: "/d" }],
    [{ "listen-url": "http://localhost:0" }, { listen: { host: "localhost", port: 0 } }],
    [{ "advertise-url": "http://N1:1" }, { advertiseUrl: "http://n1:1" }],
    [{ form: true }, { bootstrapMode: { kind: "form" } }],
    [{ "wait-to-join": true }, { bootstrapMode: { kind: "wait-to-join" } }],
    [{ join: "http://a:1, http://b:2" }, { bootstrapMode: { kind: "join", urls: ["http://a:1", "http://b:2"] } }],
    [{ machines: ["/a.ts", "/b.js"] }, { machineFiles: ["/a.ts", "/b.js"] }],
    [{ "request-timeout": "250ms" }, { requestTimeoutMs: 250 }],
    [{ "reconfig-timeout": "1m" }, { reconfigTimeoutMs: 60_000 }],
    [{ "max-value-bytes": "2MiB" }, { valueBytesMax: 2 * 1024 ** 2 }],
    [{ "allowed-hosts": "quorate,q.example.com" }, { allowedHosts: ["quorate", "q.example.com"] }],
    [
      { cors: "https://app.example.com,http://localhost:3000" },
      { corsOrigins: ["https://app.example.com", "http://localhost:3000"] },
    ],
    [
      { "log-level": "DEBUG", "log-format": "console" },
      { logLevel: "debug", logFormat: "console" },
    ],
    [{ "listen-http-url": "http://10.0.0.1:1", insecure: true }, { insecure: true }],
    [{ insecure: true }, { insecure: false }],
  ])("parses the flags %o", (commandLine, expected) => {
    expect(parseOptions(commandLine)).toMatchObject(expected);
  });

  it("parses --initial-cluster with its token", () => {
    const options = parseOptions({
      name: "n2",
      "initial-cluster": "n1=http://a:1,n2=http://b:2",
      "initial-cluster-token": "t",
    });
    expect(options.bootstrapMode).toEqual({
      kind: "initial-cluster",
      members: [
        { node: "n1", address: "http://a:1" },
        { node: "n2", address: "http://b:2" },
      ],
      token: "t",
    });
  });

  it.each<[CommandLine, string]>([
    [{ name: "a/b" }, `letter or digit, got "a/b"`],
    [{ name: "" }, `--name: must be 1 to 64`],
    [{ "data-dir": "" }, `--data-dir: must be a path, got ""`],
    [{ "data-dir": "/d\r" }, `--data-dir: must not contain control characters such as a newline, got "/d\\r"`],
    [{ "data-dir": "/d\ufffd" }, `must be valid UTF-8`],
    [{ "listen-url": "127.0.0.1" }, `got "127.0.0.1"`],
    [{ "listen-url": "http://10.0.0.1:1" }, "or --insecure"],
    [{ "listen-http-url": "http://0.0.0.0:1" }, "or --insecure"],
    [{ "advertise-url": "http://n1:0" }, `other than 0, got "http://n1:0"`],
    [{ join: "" }, `--join: must not be empty, got ""`],
    [{ join: "nonsense" }, `got "nonsense"`],
    [{ "initial-cluster": "n1" }, `--initial-cluster: must be NAME=URL`],
    [{ "request-timeout": "5" }, `--request-timeout: "5" is not a duration`],
    [{ "reconfig-timeout": "soon" }, `--reconfig-timeout: "soon" is not a duration`],
    [{ "max-value-bytes": "3MiB" }, `--max-value-bytes: must be at most 2MiB, got "3MiB"`],
    [
      { "allowed-hosts": "http://q:4280" },
      `--allowed-hosts: must be a host name without scheme or port, got "http://q:4280"`,
    ],
    [{ cors: "app.example.com" }, `--cors: must be an origin such as https://app.example.com, got "app.example.com"`],
    [{ "max-value-bytes": "1MB" }, `--max-value-bytes: "1MB" is not a size`],
    [{ "log-level": "loud" }, `--log-level: must be one of fatal, error`],
    [{ "log-format": "xml" }, `--log-format: must be one of json, console, got "xml"`],
  ])("rejects %o with a message that explains the problem", (commandLine, message) => {
    expect(() => parseOptions(commandLine)).toThrow(UsageError);
    expect(() => parseOptions(commandLine)).toThrow(message);
  });
});

describe("flag sources", () => {
  it("flags override the environment, which overrides the config file", () => {
    const file = writeConfigFile({ name: "from-file", "log-level": "warn", "request-timeout": "1s" });
    const options = parseOptions(
      { "config-file": file, name: "from-flag" },
      { QUORATE_NAME: "from-environment", QUORATE_LOG_LEVEL: "debug" },
    );
    expect(options).toMatchObject({ name: "from-flag", logLevel: "debug", requestTimeoutMs: 1_000 });
  });

  it("QUORATE_CONFIG_FILE selects the config file, and empty variables are ignored", () => {
    const file = writeConfigFile({ name: "n7", "wait-to-join": true, machines: ["/a.ts"] });
    const options = parseOptions({}, { QUORATE_CONFIG_FILE: file, QUORATE_NAME: "", QUORATE_JOIN: "" });
    expect(options).toMatchObject({ name: "n7", bootstrapMode: { kind: "wait-to-join" }, machineFiles: ["/a.ts"] });
  });

  it("a trailing carriage return in an environment variable is ignored", () => {
    const file = writeConfigFile({ "log-level": "warn" });
    const variables = { QUORATE_DATA_DIR: "/d\r", QUORATE_FORM: "true\r", QUORATE_CONFIG_FILE: `${file}\r` };
    expect(parseOptions({}, variables)).toMatchObject({
      dataDirectory: "/d",
      bootstrapMode: { kind: "form" },
      logLevel: "warn",
    });
  });

  it.each([
    ["1", "form"],
    ["True", "form"],
    ["true", "form"],
    ["0", "none"],
    ["false", "none"],
  ])("QUORATE_FORM=%s selects the bootstrap mode %s", (text, kind) => {
    expect(parseOptions({}, { QUORATE_FORM: text }).bootstrapMode.kind).toBe(kind);
  });

  it("an error names the environment variable, or the key and the config file", () => {
    expect(() => parseOptions({}, { QUORATE_REQUEST_TIMEOUT: "5" })).toThrow(
      `QUORATE_REQUEST_TIMEOUT: "5" is not a duration`,
    );
    const file = writeConfigFile({ standby: "perhaps" });
    expect(() => parseOptions({ "config-file": file })).toThrow(
      `"standby" in ${file}: must be true or false, got "perhaps"`,
    );
  });

  it.each<[unknown, string]>([
    [{ nme: "n1" }, `unknown key "nme"`],
    [{ "config-file": "x" }, `unknown key "config-file"`],
    ["{", "is not valid JSON"],
    [[], "must contain a JSON object"],
    [{ name: 5 }, "must be a string, got 5"],
    [{ "request-timeout": 5 }, `"5" is not a duration`],
    [{ "max-value-bytes": 3_000_000 }, "must be at most 2MiB"],
    [{ machines: 5 }, "must be a list, got 5"],
  ])("a config file with %o is rejected", (content, message) => {
    const file = writeConfigFile(content);
    expect(() => parseOptions({ "config-file": file })).toThrow(UsageError);
    expect(() => parseOptions({ "config-file": file })).toThrow(message);
  });

  it.each<[string, (text: string) => Buffer]>([
    ["with a byte-order mark", (text) => Buffer.from(`\ufeff${text}`)],
    ["with CRLF line endings", (text) => Buffer.from(text.replaceAll(",", ",\r\n"))],
  ])("a config file is decoded correctly %s", (_, encode) => {
    const file = writeConfigFile({});
    writeFileSync(file, encode('{"name":"n1","data-dir":"/münchen 😀"}'));
    expect(parseOptions({ "config-file": file })).toMatchObject({ name: "n1", dataDirectory: "/münchen 😀" });
  });

  it("a config file in Latin-1 is rejected with the encoding to save in", () => {
    const file = writeConfigFile({});
    writeFileSync(file, Buffer.from('{"name":"n1",\n "data-dir":"/münchen"}', "latin1"));
    const message = `--config-file ${file} cannot be read: it is not UTF-8 text; save it as UTF-8`;
    expect(() => parseOptions({ "config-file": file })).toThrow(message);
  });

  it("a config file with a duplicate key is rejected", () => {
    const file = writeConfigFile('{"data-dir":"/a","data-dir":"/b"}');
    const message = `--config-file ${file} has the property "data-dir" twice in one object`;
    expect(() => parseOptions({ "config-file": file })).toThrow(message);
  });

  it("a config file may give sizes as numbers and switches as booleans", () => {
    const file = writeConfigFile({ "max-value-bytes": 65_536, "wait-to-join": true, insecure: false });
    expect(parseOptions({ "config-file": file })).toMatchObject({
      valueBytesMax: 65_536,
      bootstrapMode: { kind: "wait-to-join" },
    });
  });

  it("relative paths in a config file are resolved against its directory", () => {
    const list = writeConfigFile({ "data-dir": "d", machines: ["a.ts", "/b.ts"] });
    const paths = { dataDirectory: join(folder, "d"), machineFiles: [join(folder, "a.ts"), "/b.ts"] };
    expect(parseOptions({ "config-file": list })).toMatchObject(paths);
    const commas = writeConfigFile({ "data-dir": "./d", machines: "a.ts, /b.ts" });
    expect(parseOptions({ "config-file": commas })).toMatchObject(paths);
    const backup = writeConfigFile({ form: true, restore: "whole,-", "passphrase-file": "secret" });
    const restore = { files: [join(folder, "whole"), "-"], passphraseFile: join(folder, "secret") };
    expect(parseOptions({ "config-file": backup })).toMatchObject({ restore });
  });

  it("a bootstrap flag overrides all bootstrap flags of lower-precedence sources, unless it is false", () => {
    const file = writeConfigFile({ join: "http://a:1" });
    const joining = { kind: "join", urls: ["http://a:1"] };
    expect(parseOptions({ "wait-to-join": true }, { QUORATE_FORM: "1" }).bootstrapMode).toEqual({
      kind: "wait-to-join",
    });
    expect(parseOptions({ "config-file": file }, { QUORATE_FORM: "1" }).bootstrapMode).toEqual({ kind: "form" });
    expect(parseOptions({ "config-file": file }, { QUORATE_FORM: "0" }).bootstrapMode).toEqual(joining);
    expect(parseOptions({ form: true, "wait-to-join": true }).bootstrapMode).toMatchObject({ kind: "wrong" });
  });

  it("a missing config file is rejected with its path", () => {
    expect(() => parseOptions({ "config-file": "/nowhere.json" })).toThrow("/nowhere.json cannot be read");
  });
});
