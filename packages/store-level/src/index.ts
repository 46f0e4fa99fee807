export { asidePrefix, setAsideStore } from "./set-aside.ts";
export { type StoreCopy, openStoreCopy } from "./copy.ts";
export { refuseLeftovers } from "./directory.ts";
export type { HealedRecord } from "./files/heal.ts";
export { syncDirectory } from "./files/sync-directory.ts";
export { StoreError, type StoreErrorCode } from "./error.ts";
export { type LevelStoreOptions, openLevelStore } from "./level-store.ts";
export type { ProposerId } from "@quorate/replica";
