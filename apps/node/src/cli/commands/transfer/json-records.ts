// Splits a JSON stream into its records without holding the whole text: `etcdctl get -w json` prints one line for all keys.

import { createTextDecoder } from "@quorate/primitives";
import { parseInput } from "../../failure.ts";

/** The longest record: a 2 MiB value in which every byte needs a six-character escape still fits. */
const recordCharsMax = 16 * 1024 ** 2;

/** An entry has at most six values. Parsing allocates memory for each, so a record is rejected as soon as it has too many. */
const recordValuesMax = 10_000;

/** The tokens that precede the array of an etcd response. */
const kvsName = '"kvs":';

/** Skips the content of a string up to its next special character, much faster than a loop. */
const plainText = /[^"\\\n]+/y;

const sources = "the input must come from `quorate export`, `etcdctl get -w json` or `consul kv export`";

/** The position of a record in the input. */
export interface Position {
  readonly line: number;
  /** The index in the enclosing array, from 1. Absent for a top-level record. */
  readonly entry?: number;
}

/** One JSON value and its source text. */
export interface JsonRecord {
  /**
   * `top` is a top-level object, `array` an element of a top-level array, and `kvs` an element of the `kvs` array of a
   * top-level object. That object follows its elements as `top`, with `kvs` empty.
   */
  readonly container: "top" | "array" | "kvs";
  readonly value: unknown;
  readonly text: string;
  readonly position: Position;
}

/** Input that cannot be imported, with its position and advice for the user. */
export class BadRecord extends Error {
  override readonly name = "BadRecord";
  readonly position: Position;
  readonly next: string;

  constructor(position: Position, message: string, next = "correct the input and run the import again") {
    super(message);
    this.position = position;
    this.next = next;
  }
}

export function describePosition({ line, entry }: Position): string {
  return entry === undefined ? `line ${line}` : `line ${line}, entry ${entry}`;
}

/** Yields the records of a byte stream, one array per chunk. Throws {@link BadRecord} or `InvalidInput`. */
export async function* readJsonRecords(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<readonly JsonRecord[], void> {
  const [splitter, decode] = [new Splitter(), createTextDecoder()];
  const next = "encode binary values as base64; for a compressed file, run `gunzip -c FILE | quorate import -`";
  const toText = (bytes: Uint8Array, isLast: boolean): string =>
    parseInput("cannot read the input", next, () => decode(bytes, isLast));
  for await (const chunk of chunks) yield splitter.push(toText(chunk, false));
  toText(new Uint8Array(), true);
  splitter.end();
}

/** The text of a value whose end has not been seen yet. */
interface PartialValue {
  text: string;
  /** The number of its opening brackets and commas. */
  values: number;
  readonly position: Position;
}

/** Finds the boundaries of records by tracking strings and brackets. `JSON.parse` validates the text between them. */
class Splitter {
  line = 1;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** The current top-level value, without the elements of its array. */
  #outer: PartialValue | undefined;
  /** The array whose elements are being split, and the depth inside its brackets. */
  #array: { readonly container: "array" | "kvs"; readonly depth: number; count: number } | undefined;
  #element: PartialValue | undefined;
  /** How many characters of `kvsName` the input ends with, ignoring whitespace between tokens. */
  #kvsMatched = 0;
  #chunk = "";
  /** The offset in the chunk up to which the text has been copied. */
  #copied = 0;
  #records: JsonRecord[] = [];

  push(chunk: string): readonly JsonRecord[] {
    [this.#chunk, this.#copied, this.#records] = [chunk, 0, []];
    for (let at = 0; at < chunk.length; at++) {
      if (this.#isInString && !this.#isEscaped && this.#kvsMatched === 0) {
        plainText.lastIndex = at;
        if (plainText.test(chunk)) at = plainText.lastIndex;
        if (at === chunk.length) break;
      }
      const character = chunk[at] as string;
      if (this.#isInString) this.#consumeStringCharacter(character);
      // Concatenated files have byte order marks between their records.
      else if (!" \t\r\n\ufeff".includes(character)) this.#consumeToken(character, at);
      else if (character === "\n") this.line++;
    }
    this.#copyUpTo(chunk.length);
    return this.#records;
  }

  end(): void {
    const open = this.#element ?? this.#outer;
    if (open === undefined) return;
    const next = "check for a missing bracket, or create the file again if it is truncated";
    throw new BadRecord(open.position, "the input ends inside the JSON value that starts here", next);
  }

  #consumeStringCharacter(character: string): void {
    if (character === "\n") throw new BadRecord({ line: this.line }, "a string has no closing quote");
    if (this.#kvsMatched > 0) this.#matchKvsName(character);
    if (this.#isEscaped) this.#isEscaped = false;
    else if (character === "\\") this.#isEscaped = true;
    else if (character === '"') this.#isInString = false;
  }

  #consumeToken(character: string, at: number): void {
    const array = this.#array;
    if (this.#outer === undefined) this.#startTopLevel(character, at);
    else if (array?.depth === this.#depth) {
      if (character === "," || character === "]") this.#endElement(character, at);
      else if (this.#element === undefined) {
        this.#copied = at;
        this.#element = { text: "", values: 0, position: { line: this.line, entry: ++array.count } };
      }
      if (character === "}") throw new BadRecord({ line: this.line }, 'expected "," or "]", got "}"');
    }
    if (character === "," || character === "{" || character === "[") this.#countValue();
    if (character === '"') this.#isInString = true;
    else if (character === "{") this.#depth++;
    else if (character === "[") this.#openArray(at);
    else if ((character === "}" || character === "]") && --this.#depth === 0) this.#endTopLevel(at);
    this.#matchKvsName(character);
  }

  #matchKvsName(character: string): void {
    this.#kvsMatched = this.#depth === 1 && character === kvsName[this.#kvsMatched] ? this.#kvsMatched + 1 : 0;
  }

  #countValue(): void {
    const open = this.#open;
    if (open === undefined || ++open.values <= recordValuesMax) return;
    const message = `the JSON value that starts here contains more than ${recordValuesMax} values`;
    throw new BadRecord(open.position, message, `check for a missing bracket; ${sources}`);
  }

  /** The record that the current character belongs to; undefined between records. */
  get #open(): PartialValue | undefined {
    return this.#array === undefined ? this.#outer : this.#element;
  }

  #startTopLevel(character: string, at: number): void {
    const position = { line: this.line };
    if (character !== "{" && character !== "[") {
      throw new BadRecord(position, `expected a JSON object or array, got ${JSON.stringify(character)}`, sources);
    }
    this.#copied = at;
    this.#outer = { text: "", values: 0, position };
  }

  #openArray(at: number): void {
    const depth = ++this.#depth;
    if (this.#array !== undefined || (depth > 1 && this.#kvsMatched < kvsName.length)) return;
    this.#copyUpTo(at + 1);
    this.#array = { container: depth === 1 ? "array" : "kvs", depth, count: 0 };
  }

  #endElement(character: "," | "]", at: number): void {
    this.#copyUpTo(at);
    const [element, array] = [this.#element, this.#array];
    if (element !== undefined && array !== undefined) this.#records.push(parseRecord(array.container, element));
    // A trailing comma is harmless, but two consecutive commas suggest a lost entry.
    else if (character === ",") throw new BadRecord({ line: this.line }, 'expected a value, got ","');
    this.#element = undefined;
    if (character === "]") this.#array = undefined;
  }

  #endTopLevel(at: number): void {
    this.#copyUpTo(at + 1);
    const record = parseRecord("top", this.#outer as PartialValue);
    if (!Array.isArray(record.value)) this.#records.push(record);
    this.#outer = undefined;
  }

  #copyUpTo(end: number): void {
    const open = this.#open;
    const from = this.#copied;
    this.#copied = end;
    if (open === undefined) return;
    open.text += this.#chunk.slice(from, end);
    if (open.text.length <= recordCharsMax) return;
    const message = `the JSON value that starts here is longer than ${recordCharsMax} characters`;
    throw new BadRecord(open.position, message, "check for a missing bracket, or remove the entry");
  }
}

function parseRecord(container: JsonRecord["container"], { text, position }: PartialValue): JsonRecord {
  try {
    return { container, value: JSON.parse(text), text, position };
  } catch (error) {
    // V8 quotes the text around the error, which may be a secret, and counts lines from the start of the record.
    const cause = (error as Error).message.replace(/, (\.\.\.)?".*| in JSON at position .*| at position .*/s, "");
    throw new BadRecord(position, `invalid JSON: ${cause}`);
  }
}
