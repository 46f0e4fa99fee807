import type { TxnComparison, TxnOperation, TxnRequest } from "@quorate/client";
import { parseTtlMs } from "@quorate/services/values";
import { InvalidInput } from "./failure.ts";
import { readInput } from "./json-input.ts";

/** The parts of a transaction, in the order in which they are written. An empty line ends each. */
const parts = ["compare", "then", "else"] as const;

export type Part = (typeof parts)[number];

/** One token: a double-quoted string with JSON escapes, a literal single-quoted string, or a bare word. */
const word = /"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g;
const comparison = /^(\w+)\s*\(\s*("(?:[^"\\]|\\.)*"|[^()"]+?)\s*\)\s*(!=|=|<|>)\s*("(?:[^"\\]|\\.)*"|\S+)$/;

const results = { "=": "EQUAL", "!=": "NOT_EQUAL", "<": "LESS", ">": "GREATER" } as const;

const forms = {
  compare: `value("KEY") = "VALUE", version("KEY") > "0" or mod("KEY") = "REVISION"`,
  operation: "get KEY, put KEY VALUE [--ttl DURATION | --lease ID], del KEY or execute MACHINE ID TRANSITION [JSON]",
};

/** Parses etcdctl's transaction syntax line by line: comparisons, success operations and failure operations. */
export class TxnTextParser {
  readonly #compare: TxnComparison[] = [];
  readonly #operations: { readonly then: TxnOperation[]; readonly else: TxnOperation[] } = { then: [], else: [] };
  #partIndex = 0;

  /** The part that the next line belongs to. Undefined once the transaction is complete. */
  get part(): Part | undefined {
    return parts[this.#partIndex];
  }

  get request(): TxnRequest {
    return { compare: this.#compare, ...this.#operations };
  }

  /** Throws {@link InvalidInput} for an invalid line. */
  add(line: string): void {
    const text = line.trim();
    const { part } = this;
    if (text === "") this.#partIndex++;
    else if (part === "compare") this.#compare.push(parseComparison(text));
    else if (part !== undefined) this.#operations[part].push(this.#parseOperation(text));
    else
      throw new InvalidInput(
        `unexpected line after the end of the transaction: ${text}`,
        "a transaction has three parts (comparisons, success, failure), each ended by an empty line",
      );
  }

  #parseOperation(line: string): TxnOperation {
    const [name, ...given] = (line.match(word) ?? []).map((one) => unquote(one, line));
    const [first = "", second = "", third = "", input] = given;
    if (name === "get" && given.length === 1) return { get: { key: first } };
    if (name === "put" && given.length >= 2)
      return { put: { key: first, value: second, ...parseExpiry(given.slice(2), line) } };
    if (name === "del" && given.length === 1) return { delete: { key: first } };
    if (name === "execute" && (given.length === 3 || given.length === 4)) {
      const execution = { machine: first, id: second, transition: third };
      return { execute: input === undefined ? execution : { ...execution, input: readInput(input) } };
    }
    throw invalidOperationError(line);
  }
}

function invalidOperationError(line: string): InvalidInput {
  return new InvalidInput(
    `invalid operation: ${line}`,
    `use ${forms.operation}, and quote arguments that contain spaces`,
  );
}

/** Parses the words after the value of a put. */
function parseExpiry(words: readonly string[], line: string): { readonly ttlMs?: number; readonly lease?: string } {
  if (words.length === 0) return {};
  const [, flag, value = ""] = /^--(ttl|lease)[= ](\S+)$/.exec(words.join(" ")) ?? [];
  if (flag === undefined) throw invalidOperationError(line);
  if (flag === "lease") return { lease: value };
  try {
    return { ttlMs: parseTtlMs(value) };
  } catch (error) {
    throw new InvalidInput(`invalid --ttl in: ${line}`, (error as Error).message);
  }
}

function parseComparison(line: string): TxnComparison {
  const [, target = "", name = "", sign = "", given = ""] = comparison.exec(line) ?? [];
  const [key, text] = [unquote(name, line), unquote(given, line)];
  const result = results[sign as keyof typeof results];
  if (["value", "val"].includes(target)) return { key, value: text, result };
  if (["version", "ver"].includes(target) && /^\d{1,15}$/.test(text)) return { key, version: Number(text), result };
  const isRevision = ["mod", "m", "revision"].includes(target);
  // In etcd a revision of 0 means that the key does not exist.
  if ((isRevision || ["create", "c"].includes(target)) && text === "0" && sign !== "<") {
    return { key, absent: true, result: sign === "=" ? "EQUAL" : "NOT_EQUAL" };
  }
  if (isRevision) return { key, revision: text, result };
  throw new InvalidInput(`invalid comparison: ${line}`, `use ${forms.compare}`);
}

function unquote(quoted: string, line: string): string {
  if (quoted.startsWith("'") && quoted.endsWith("'") && quoted.length > 1) return quoted.slice(1, -1);
  if (!quoted.startsWith('"')) return quoted;
  try {
    return JSON.parse(quoted) as string;
  } catch {
    throw new InvalidInput(
      `invalid quoted string: ${line}`,
      String.raw`inside double quotes, write \" for a quote and \\ for a backslash`,
    );
  }
}
