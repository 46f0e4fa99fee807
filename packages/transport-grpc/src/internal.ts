// What the other packages of quorate need beyond the public entry points. It may change in any release.
export { acceptedEncodings, announceEncodings } from "./compression.ts";
export { errorResponseOf } from "./error-response.ts";
export { outdatedPeerAdvice, restoredRejection } from "./hello.ts";
export { checkServerUsage } from "./peer-certificate.ts";
export { PeerCredentials } from "./peer-credentials.ts";
export { widenServerWindows } from "./server-window.ts";
export { placeOf, targetOf } from "./target.ts";
