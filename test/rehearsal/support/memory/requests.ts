import protobuf, { type Field, type Type } from "protobufjs";

// Derives extreme requests from a schema, so that a new RPC or field is covered without a change here.

/** The limits of a server. */
export interface RequestLimits {
  readonly messageBytes: number;
  readonly valueBytes: number;
  /** The repeated elements in one request. */
  readonly elements: number;
}

/** A request, which is encoded on demand because all together would take gigabytes. */
export interface ExtremeRequest {
  readonly name: string;
  readonly encode: () => Buffer;
}

/** Room for the tags, and for the other fields of a message. */
const slackBytes = 4_096;
const unusedFieldId = 1_000;
const operationsMax = 128;
/** The values with which a request gets past validation, by field name. */
const plausible: Readonly<Record<string, string>> = {
  key: "key",
  id: "id",
  name: "name",
  machine: "document",
  transition: "write",
  idempotencyKey: "once",
};

/**
 * Fills a text or byte field up to the limit of a message, and one for data also up to that of a value. The first field of
 * a request is always filled, or else an unknown one. Other fields are skipped if they are in `covered`, and added to it.
 */
export function largestRequests(type: Type, limits: RequestLimits, covered: Set<Field | undefined>): ExtremeRequest[] {
  const messageBytes = limits.messageBytes - slackBytes;
  const paths = listPaths(type)
    .filter((path) => /^(string|bytes)$/.test(path.at(-1)?.type ?? ""))
    .filter((path, index) => covered.size < covered.add(path.at(-1)).size || index === 0);
  if (paths.length === 0)
    return [{ name: "an unknown field", encode: () => delimited(unusedFieldId, text(messageBytes)) }];
  return paths.flatMap((path) =>
    [messageBytes, ...(/value|json|state|bundle/i.test(lastName(path)) ? [limits.valueBytes] : [])].map((bytes) => ({
      name: `${nameOf(path)} of ${bytes} bytes`,
      encode: () => nest(path, (id) => delimited(id, text(bytes))),
    })),
  );
}

/** Repeats each repeated field up to the limits of operations, elements and bytes, and fills JSON with empty objects. */
export function widestRequests(type: Type, { messageBytes, valueBytes, elements }: RequestLimits): ExtremeRequest[] {
  const bytes = messageBytes - slackBytes;
  const paths = listPaths(type);
  const empties = paths
    .filter((path) => path.at(-1)?.repeated)
    .flatMap((path) =>
      [elements - operationsMax, Math.floor(bytes / 2)].map((count) => ({
        name: `${count} empty ${nameOf(path)}`,
        encode() {
          const message = nest(path, (id) => repeat(delimited(id, Buffer.alloc(0)), 2 * count));
          // The requests of a session have separate limits.
          return path.length > 1 && path[0]?.repeated ? repeat(message, bytes) : message;
        },
      })),
    );
  const operations = paths
    .filter((path) => path[0]?.repeated && path.length === 2 && path[1]?.resolvedType instanceof protobuf.Type)
    .flatMap((path) =>
      [operationsMax, elements].map((count) => ({
        name: `${count} ${nameOf(path)}`,
        encode() {
          const operation = nest(path, (id) => delimited(id, plausibleFields(path[1]?.resolvedType as Type)));
          return repeat(operation, Math.min(bytes, count * operation.length));
        },
      })),
    );
  const json = paths
    .filter((path) => lastName(path).endsWith("Json"))
    .map((path) => ({
      name: `wide ${nameOf(path)}`,
      encode: () => nest(path, (id) => delimited(id, Buffer.from(`[${"{},".repeat(valueBytes / 3 - 2)}{}]`))),
    }));
  return [...empties, ...operations, ...json];
}

/** The paths to all fields. A path passes through a field only once. */
function listPaths(type: Type, above: readonly Field[] = []): (readonly Field[])[] {
  return type.fieldsArray
    .filter((field) => !above.includes(field))
    .flatMap((field) => {
      const [path, { resolvedType }] = [[...above, field], field];
      const isNested = resolvedType instanceof protobuf.Type && !above.some((one) => one.resolvedType === resolvedType);
      return [path, ...(isNested ? listPaths(resolvedType, path) : [])];
    });
}

/** Encodes the messages along a path. `encodeLast` gets the number of its last field. */
function nest(path: readonly Field[], encodeLast: (id: number) => Buffer): Buffer {
  const [{ id, parent }, rest] = [path.at(0)!, path.slice(1)];
  const own = rest.length === 0 ? encodeLast(id) : delimited(id, nest(rest, encodeLast));
  return Buffer.concat([plausibleFields(parent as Type), own]);
}

function plausibleFields(type: Type): Buffer {
  const fields = type.fieldsArray.filter((one) => /^(string|bytes)$/.test(one.type) && one.name in plausible);
  return Buffer.concat(fields.map(({ id, name }) => delimited(id, Buffer.from(plausible[name] ?? ""))));
}

function delimited(id: number, content: Buffer): Buffer {
  const prefix = protobuf.Writer.create().uint32(id * 8 + 2);
  return Buffer.concat([prefix.uint32(content.length).finish(), content]);
}

function repeat(part: Buffer, bytes: number): Buffer {
  return Buffer.alloc(Math.max(part.length, bytes - (bytes % part.length)), part);
}

/** A JSON string. Because of its spaces, it is never the address of a host. */
function text(bytes: number): Buffer {
  return Buffer.alloc(bytes, "x ")
    .fill('"', 0, 1)
    .fill('"', bytes - 1);
}

function lastName(path: readonly Field[]): string {
  return path.at(-1)?.name ?? "";
}

function nameOf(path: readonly Field[]): string {
  return path.map(({ name }) => name).join(".");
}
