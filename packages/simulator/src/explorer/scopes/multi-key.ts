import type { Operation } from "../multi-key/proposer.ts";
import type { MultiKeyScope } from "../multi-key/system.ts";
import { type NamedScope, withDefaultLimit } from "./scope.ts";

const transaction = (keys: string): Operation => ({ kind: "transaction", keys });
const write = (keys: string): Operation => ({ kind: "write", keys });

/** Scopes that check transactions in one accept using the production functions, each explored to a fixpoint. */
export const multiKeyScopes: readonly (MultiKeyScope & NamedScope)[] = withDefaultLimit(200_000, [
  {
    name: "M owner",
    about: "a transaction and a write on cached promises, and a write that recovers it with two or three promises",
    owned: "xy",
    waitsForAll: true,
    proposers: [
      { operations: [transaction("xy"), write("y")], prepares: 0 },
      { operations: [write("x")], prepares: 2 },
    ],
  },
  {
    name: "M overtaken",
    about: "a transaction, and writes from another node to both of its keys",
    owned: "xy",
    proposers: [
      { operations: [transaction("xy")], prepares: 0 },
      { operations: [write("y"), write("x")], prepares: 3 },
    ],
  },
  {
    name: "M lagging",
    about: "a transaction that builds on a write that one store has missed, and writes to both keys",
    owned: "xy",
    proposers: [
      { operations: [write("x"), transaction("xy")], prepares: 0 },
      { operations: [write("y"), write("x")], prepares: 3 },
    ],
  },
  {
    name: "M three keys",
    about: "a transaction on three keys, whose recovery rewrites two of them concurrently",
    owned: "xyz",
    proposers: [
      { operations: [transaction("xyz")], prepares: 0 },
      { operations: [write("z"), write("x")], prepares: 3 },
    ],
  },
  {
    name: "M write skew",
    about: "two transactions that each read the key that the other writes",
    owned: "xy",
    proposers: [
      { operations: [{ kind: "transaction", keys: "xy", readOnly: "y" }], prepares: 0 },
      { operations: [{ kind: "transaction", keys: "xy", readOnly: "x" }], prepares: 2 },
    ],
  },
  {
    name: "M in doubt",
    about: "a transaction that times out, is checked on either key and retried, and a recovery by another node",
    owned: "xy",
    proposers: [
      { operations: [transaction("xy")], prepares: 2, retries: true },
      { operations: [{ kind: "recover", keys: "xy", id: "P1" }], prepares: 1 },
    ],
  },
  {
    name: "M lost in doubt",
    about: "a transaction that times out and is checked on either key, while another node writes one of them",
    owned: "xy",
    proposers: [
      { operations: [transaction("xy")], prepares: 2, retries: true },
      { operations: [write("y")], prepares: 1 },
    ],
  },
  {
    name: "M repeated recovery",
    about: "a transaction, and a write whose recovery of it times out and starts again",
    owned: "xy",
    proposers: [
      { operations: [transaction("xy")], prepares: 0 },
      { operations: [write("x")], prepares: 4, retries: true },
    ],
  },
  {
    name: "M write in doubt",
    about: "a node that writes a key of its own transaction before it checks the outcome",
    owned: "xy",
    proposers: [{ operations: [{ kind: "transaction", keys: "xy", writesInDoubt: "x" }], prepares: 3, retries: true }],
  },
  {
    name: "M repair",
    about: "a transaction and a write that recovers it, while stores copy registers from each other",
    owned: "xy",
    repairs: true,
    proposers: [
      { operations: [transaction("xy"), write("y")], prepares: 0 },
      { operations: [write("x")], prepares: 2 },
    ],
  },
  {
    name: "M restart",
    about: "a transaction and a write on absent keys, while stores restart and lose what they kept in memory",
    statesMax: 1_000_000,
    owned: "xy",
    restarts: true,
    proposers: [
      { operations: [transaction("xy")], prepares: 0 },
      { operations: [write("x")], prepares: 2 },
    ],
  },
  {
    name: "M rival recoveries",
    about: "a transaction, its recovery by a second node, and writes to both keys from a third",
    statesMax: 1_000_000,
    owned: "xy",
    proposers: [
      { operations: [transaction("xy")], prepares: 0 },
      { operations: [write("y"), write("x")], prepares: 3 },
      { operations: [{ kind: "recover", keys: "xy", id: "P1" }], prepares: 1 },
    ],
  },
  {
    name: "M chain",
    about: "two overlapping transactions on cached promises, and a third that shares a key with each",
    statesMax: 1_000_000,
    owned: "xyz",
    proposers: [
      { operations: [transaction("xy"), transaction("yz")], prepares: 0 },
      { operations: [transaction("xz")], prepares: 2 },
    ],
  },
  {
    name: "M conditional writes",
    about: "writes of one key from all three nodes, each with a prepare phase or a conditional accept",
    owned: "",
    proposers: [
      { operations: [write("x")], prepares: 1, beside: "a" },
      { operations: [write("x")], prepares: 1, beside: "b" },
      { operations: [write("x")], prepares: 1, beside: "c" },
    ],
  },
  {
    name: "M conditional sibling",
    about: "a transaction and writes to both of its keys, each of which may be conditional",
    statesMax: 1_000_000,
    owned: "",
    proposers: [
      { operations: [write("y"), write("x")], prepares: 3, beside: "a" },
      { operations: [transaction("xy")], prepares: 1, beside: "b" },
    ],
  },
  {
    name: "M conditional restart",
    about: "a transaction and a write that may be conditional, while stores lose the promises that they kept in memory",
    owned: "",
    restarts: true,
    proposers: [
      { operations: [transaction("xy")], prepares: 1, beside: "a" },
      { operations: [write("x")], prepares: 1, beside: "b" },
    ],
  },
  {
    name: "M conditional in doubt",
    about: "a transaction with one cached promise that may be conditional and time out, and a write from another node",
    statesMax: 1_000_000,
    owned: "x",
    proposers: [
      { operations: [transaction("xy")], prepares: 2, retries: true, beside: "a" },
      { operations: [write("y")], prepares: 1, beside: "c" },
    ],
  },
  {
    name: "M early release",
    about: "a write that does not wait for the commit of its node's transaction, and a write that recovers it",
    statesMax: 1_000_000,
    owned: "xy",
    proposers: [
      { operations: [transaction("xy"), write("y")], prepares: 1, beside: "a" },
      { operations: [write("x")], prepares: 2 },
    ],
  },
]);
