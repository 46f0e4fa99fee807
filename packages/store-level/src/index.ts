export { asidePrefix, setAsideStore } from "./set-aside.ts";
export { type StoreCopy, openStoreCopy } from "./copy.ts";
export { refuseLeftovers, syncDirectory } from "./directory.ts";
export { StoreError, type StoreErrorCode } from "./error.ts";
export { type LevelStoreOptions, openLevelStore } from "./level-store.ts";
export type { ProposerId } from "@quorate/replica";
