import { readFileSync } from "node:fs";
import { type Socket, connect } from "node:net";
import { outliveItsReader } from "../broken-pipe.ts";
import { writeEntry } from "../entry.ts";
import { ExitCode } from "../../base/exit-code.ts";

// Scripts call `quorate get KEY` in loops, and loading HTTP/2, the client and the parser of command lines takes twice as
// long as all else. So where nothing is special the question is written here by hand. Whatever is special, an error
// above all, is left to the full command line, which asks again: a read may be asked twice.

const defaultPlace = "127.0.0.1:4270";
/** What may be said of TLS without being special, as flags and as variables. */
const tlsWords = { ca: "cacert", cert: "cert", key: "key" } as const;
const plainVariables: ReadonlySet<string> = new Set([
  "QUORATE_ENDPOINTS",
  "QUORATE_TOKEN",
  "QUORATE_TOKEN_FILE",
  ...Object.values(tlsWords).map((word) => variableOf(word)),
]);
/** After that the full client looks for a better node. */
const patienceMs = 400;

/** Frames of HTTP/2 and their flags. */
const [data, headers, resetStream, settings, goAway, windowUpdate] = [0, 1, 3, 4, 7, 8];
const [endStream, endHeaders, padded] = [0x1, 0x4, 0x8];
const windowBytes = 2 ** 31 - 1;

/** Does what `quorate get` does; false if nothing was done. */
export async function quickGet(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<boolean> {
  const question = plainQuestion(argv, env);
  const found = question && (await ask(question, patienceMs));
  if (question === undefined || found === undefined) return false;
  outliveItsReader(process.stdout);
  if (found.value === undefined) process.exitCode = ExitCode.preconditionFailed;
  else writeEntry(process.stdout, question.key, found.value, question.valueOnly);
  return true;
}

/** Without a value there is no such key. */
interface Found {
  readonly value: Buffer | undefined;
}

/** What is asked, of whom, and how the answer is printed. */
export interface Question {
  readonly key: string;
  readonly valueOnly: boolean;
  readonly host: string;
  readonly port: number;
  /** Says who asks. */
  readonly token?: string;
  /** Paths of files; undefined where TLS is not spoken. */
  readonly tls?: { readonly [Part in keyof typeof tlsWords]?: string };
}

/** What `get KEY` asks for if it is written with no more than an endpoint, a token and --print-value-only. */
export function plainQuestion(argv: readonly string[], env: NodeJS.ProcessEnv): Question | undefined {
  // Another variable may change what is meant, or be misspelt.
  const isForeign = Object.keys(env).some((name) => /^QUORATE/i.test(name) && !plainVariables.has(name));
  const words = argv.slice(1);
  const take = (flag: string): string | undefined => {
    const at = words.indexOf(flag);
    // A flag without its value is no plain question.
    return at < 0 ? undefined : (words.splice(at, 2)[1] ?? "");
  };
  const given = take("--endpoints");
  const files = Object.entries(tlsWords).flatMap(([part, word]) => {
    const file = take(`--${word}`) ?? (env[variableOf(word)] || undefined);
    return file === undefined ? [] : [[part, file] as const];
  });
  const isSpecial = isForeign || files.some(([, file]) => file === "");
  const valueOnlyAt = words.indexOf("--print-value-only");
  if (valueOnlyAt >= 0) words.splice(valueOnlyAt, 1);
  const token = tokenIn(take("--token"), take("--token-file"), env);
  const [key = ""] = words;
  const isKey = /^[^-\ufffd][^\ufffd]*$/s.test(key) && key.isWellFormed() && Buffer.byteLength(key) <= 1024;
  const usual = `${files.length === 0 ? "http" : "https"}://${defaultPlace}`;
  const endpoint = given ?? (env["QUORATE_ENDPOINTS"] || usual);
  const [, secure, host, port] = /^http(s?):\/\/([a-z0-9.-]{1,100}):(\d{1,5})$/.exec(endpoint) ?? [];
  if (isSpecial || words.length !== 1 || !isKey || host === undefined || !(Number(port) < 65_536)) return undefined;
  // One that is no token is left to whoever can say so.
  if (token !== undefined && !/^[\x21-\x7e]{1,100}$/.test(token)) return undefined;
  const shown = token === undefined ? {} : { token };
  const question = { key, valueOnly: valueOnlyAt >= 0, host, port: Number(port), ...shown };
  return secure === "" ? question : { ...question, tls: Object.fromEntries(files) };
}

/** The token to show; an empty one if it cannot be had plainly. */
function tokenIn(given: string | undefined, file: string | undefined, env: NodeJS.ProcessEnv): string | undefined {
  if (given !== undefined) return file === undefined ? given : "";
  if (file === undefined && env["QUORATE_TOKEN"]) return env["QUORATE_TOKEN"];
  const path = file ?? (env["QUORATE_TOKEN_FILE"] || undefined);
  if (path === undefined) return undefined;
  try {
    return path === "-" ? "" : readFileSync(path, "utf8").trim();
  } catch {
    return "";
  }
}

function variableOf(word: string): string {
  return `QUORATE_${word.toUpperCase()}`;
}

/** What the key holds; undefined unless all goes well at once. */
export async function ask(question: Question, limitMs: number): Promise<Found | undefined> {
  const socket = await connected(question, limitMs);
  const message = socket && (await call(socket, question, limitMs));
  return message && valueIn(message);
}

/** Undefined if whoever is there is not to be trusted. */
async function connected({ host, port, tls }: Question, limitMs: number): Promise<Socket | undefined> {
  if (tls === undefined) return connect({ host, port, noDelay: true });
  const { readCredentials, secure } = await import("@quorate/client/tls");
  let timer: NodeJS.Timeout | undefined;
  try {
    const securing = secure({ host, port }, readCredentials(tls));
    timer = setTimeout(securing.cancel, limitMs);
    return await securing.ready;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** The message that answers `KV.Get`. */
function call(socket: Socket, { host, port, key, tls, token }: Question, limitMs: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const finish = (message?: Buffer): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(message);
    };
    const timer = setTimeout(finish, limitMs);
    socket.on("error", () => finish()).on("close", () => finish());
    let received = Buffer.alloc(0);
    const body: Buffer[] = [];
    socket.on("data", (piece: Buffer) => {
      received = Buffer.concat([received, piece]);
      while (received.length >= 9 && received.length >= 9 + received.readUIntBE(0, 3)) {
        const end = 9 + received.readUIntBE(0, 3);
        const [type, flags = 0] = received.subarray(3, 5);
        if (type === resetStream || type === goAway || (type === data && (flags & padded) !== 0)) return finish();
        if (type === data) body.push(received.subarray(9, end));
        if ((type === data || type === headers) && (flags & endStream) !== 0) return finish(messageIn(body));
        received = received.subarray(end);
      }
    });
    socket.write(questionOf(tls === undefined ? "http" : "https", `${host}:${port}`, key, token, limitMs));
  });
}

function questionOf(
  scheme: string,
  authority: string,
  key: string,
  token: string | undefined,
  limitMs: number,
): Buffer {
  const bytes = Buffer.from(key);
  // GetRequest: the key is field 1.
  const message = Buffer.concat([Buffer.from([0x0a, ...varint(bytes.length)]), bytes]);
  const fields = {
    ":method": "POST",
    ":scheme": scheme,
    ":path": "/quorate.v1.KV/Get",
    ":authority": authority,
    "content-type": "application/grpc",
    te: "trailers",
    "grpc-timeout": `${limitMs}m`,
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  };
  const literal = (text: string): number[] => [text.length, ...Buffer.from(text)];
  const block = Object.entries(fields).flatMap(([name, value]) => [0, ...literal(name), ...literal(value)]);
  return Buffer.concat([
    Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
    // No pushes, and room for any value.
    frame(settings, 0, 0, Buffer.from([0, 2, 0, 0, 0, 0, 0, 4, ...uint32(windowBytes)])),
    frame(windowUpdate, 0, 0, Buffer.from(uint32(windowBytes - 65_535))),
    frame(headers, endHeaders, 1, Buffer.from(block)),
    frame(data, endStream, 1, Buffer.concat([Buffer.from([0, ...uint32(message.length)]), message])),
  ]);
}

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.from([...uint32(payload.length).slice(1), type, flags, ...uint32(stream)]), payload]);
}

function uint32(value: number): number[] {
  return [value >>> 24, (value >>> 16) & 0xff, (value >>> 8) & 0xff, value & 0xff];
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, value >>> 7];
}

/** The one message of the answer; an error has none. */
function messageIn(body: readonly Buffer[]): Buffer | undefined {
  const bytes = Buffer.concat(body);
  const isWhole = bytes.length >= 5 && bytes[0] === 0 && bytes.readUInt32BE(1) === bytes.length - 5;
  return isWhole ? bytes.subarray(5) : undefined;
}

/** The value in a GetResponse, field 2; undefined if it cannot be read. */
function valueIn(message: Buffer): Found | undefined {
  let at = 0;
  let value: Buffer | undefined;
  const next = (): number => {
    let [result, factor] = [0, 1];
    for (; ; factor *= 128) {
      const byte = message[at++] ?? 0;
      result += (byte & 0x7f) * factor;
      if (byte < 0x80) return result;
    }
  };
  while (at < message.length) {
    const tag = next();
    const size = next();
    if ((tag & 7) === 0) continue;
    if ((tag & 7) !== 2 || at + size > message.length) return undefined;
    if (tag >>> 3 === 2) value = message.subarray(at, at + size);
    at += size;
  }
  return { value };
}
