// For the programs of this repository that speak TLS as the client does; no part of what is promised to others.
export { type Shown, commonNamesOf, hostsOf, lacksUsage, moment, named, refusal, untimely } from "./tls/certificate.ts";
export {
  type Credentials,
  type Pair,
  type TlsOptions,
  credentialsOf,
  pairOf,
  readAuthorities,
  readCredentials,
} from "./tls/credentials.ts";
export { isDowngrade } from "./tls/downgrade.ts";
export type { Encryption } from "./tls/renewal.ts";
export { type Pem, TlsError, certificatesIn, readPem } from "./tls/pem.ts";
export { type Destination, type Securing, secure } from "./tls/secure.ts";
