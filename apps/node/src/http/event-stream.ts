import { isUtf8 } from "node:buffer";
import { StringDecoder } from "node:string_decoder";
import type { WatchNotification } from "@quorate/services/internal";

// Encodes watch events as Server-Sent Events. Pure.

/** A value is encoded this much at a time, because its JSON can be six times as large. A multiple of 3, for base64. */
const pieceBytes = 15 * 1024;

/** Yields the text of events in chunks of about `pieceBytes`, which it encodes on demand. */
export function* formatEvents(events: readonly WatchNotification[], nameField: "key" | "id"): Generator<string> {
  let text = "";
  for (const event of events) {
    for (const piece of formatEvent(event, nameField)) {
      text += piece;
      if (text.length < pieceBytes) continue;
      yield text;
      text = "";
    }
  }
  if (text !== "") yield text;
}

/** The data has the same fields as a list entry. A browser ignores an event without data, so other kinds get `{}`. */
function* formatEvent(event: WatchNotification, nameField: "key" | "id"): Generator<string> {
  const head = `event: ${event.kind}\nid: ${event.position}\ndata: {`;
  if (event.kind !== "put" && event.kind !== "delete") return yield `${head}}\n\n`;
  yield `${head}"${nameField}":${JSON.stringify(event.name)}`;
  if (event.kind === "put") {
    const { value, revision, version } = event;
    if (value !== undefined) yield* formatContent(Buffer.from(value.buffer, value.byteOffset, value.length), nameField);
    yield `,"revision":${JSON.stringify(revision)},"version":${version}`;
  }
  yield `${event.more ? ',"more":true' : ""}}\n\n`;
}

function* formatContent(value: Buffer, nameField: "key" | "id"): Generator<string> {
  if (nameField === "id") {
    // A state is JSON on one line already.
    yield ',"state":';
    return yield* decodeInPieces(value, "utf8");
  }
  const isText = isUtf8(value);
  yield isText ? ',"value":"' : ',"valueBase64":"';
  for (const text of decodeInPieces(value, isText ? "utf8" : "base64")) yield JSON.stringify(text).slice(1, -1);
  yield '"';
}

function* decodeInPieces(value: Buffer, encoding: BufferEncoding): Generator<string> {
  if (value.length <= pieceBytes) return yield value.toString(encoding);
  const decoder = new StringDecoder(encoding);
  for (let at = 0; at < value.length; at += pieceBytes) yield decoder.write(value.subarray(at, at + pieceBytes));
  yield decoder.end();
}
