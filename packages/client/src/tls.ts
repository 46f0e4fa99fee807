// TLS helpers shared with the other packages of this repository. They are not part of the public API.
export { type Shown, commonNamesOf, hostsOf, lacksUsage, moment, named, refusal, untimely } from "./tls/certificate.ts";
export {
  type Credentials,
  type Pair,
  type TlsOptions,
  credentialsOf,
  pairOf,
  readAuthorities,
  readCredentials,
  trustIntermediates,
} from "./tls/credentials.ts";
export { isDowngrade } from "./input/url.ts";
export { createReloader } from "./tls/reloader.ts";
export type { Encryption } from "./tls/renewal.ts";
export { type Pem, TlsError, certificatesIn, readPem } from "./tls/pem.ts";
export { readTextFile, readUserFile, waitForPipes } from "./tls/user-file.ts";
export { type Destination, type Securing, secure } from "./tls/secure.ts";
