// The integer encoding of all stored records.
export { readShortestVarint as readVarint, varintLength, writeVarint } from "@quorate/varint";
