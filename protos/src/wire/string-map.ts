import type { WireReader } from "./wire-reader.ts";
import type { WireWriter } from "./wire-writer.ts";

/** Writes a `map<string, string>` field. */
export function writeStringMap(writer: WireWriter, field: number, map: Readonly<Record<string, string>>): void {
  for (const [key, value] of Object.entries(map)) {
    writer.begin(field);
    writer.text(1, key);
    writer.text(2, value);
    writer.end();
  }
}

/** Reads one entry of a `map<string, string>` field into `map`. */
export function readStringEntry(reader: WireReader, map: Record<string, string>): void {
  reader.countElement();
  let [key, value] = ["", ""];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) key = reader.text();
    else if (field === 2) value = reader.text();
    else reader.skip();
  }
  reader.leave(outer);
  // Assignment would treat the key "__proto__" specially.
  Object.defineProperty(map, key, { value, enumerable: true, configurable: true, writable: true });
}
