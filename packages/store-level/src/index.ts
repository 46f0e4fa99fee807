export { type StoreCopy, openStoreCopy } from "./copy.ts";
export type { HealedRecord } from "./files/heal.ts";
export { StoreError, type StoreErrorCode } from "./error.ts";
export { type LevelStoreOptions, openLevelStore } from "./level-store.ts";
export type { ProposerId } from "@quorate/synod";
