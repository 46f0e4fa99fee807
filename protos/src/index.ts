export * from "./contract.ts";
// These replace the exports of contract.ts, so that `packageDefinition` contains the same service objects.
export { clients, helloType, packageDefinition, services } from "./load.ts";
