// What the other packages of quorate need beyond the public entry points. It may change in any release.
export { refuseLeftovers } from "./directory.ts";
export { syncDirectory } from "./files/sync-directory.ts";
export { asidePrefix, setAsideStore } from "./set-aside.ts";
