export { readShortestVarint, readVarint, varintEnd, varintLength, writeVarint } from "./varint.ts";
