import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { commonNamesOf, hostsOf, named, refusal } from "@quorate/client/tls";
import type { Identity } from "./identities.ts";

/** What is to be thought of a caller whose handshake is done. */
export type Judgement =
  | { readonly kind: "welcome" }
  /** Why he is not served, for the log. */
  | { readonly kind: "refused"; readonly why: string };

/** What a caller has shown. */
export interface Showing {
  readonly certificate: X509Certificate | undefined;
  /** Whether it comes from the authority that was asked for, and counts now. */
  readonly isAuthorized: boolean;
  /** Why it does not, as OpenSSL calls it. */
  readonly problem: string;
}

const welcome: Judgement = { kind: "welcome" };
const serverAuth = "1.3.6.1.5.5.7.3.1";

/** Judges a client by what he has shown. */
export function judgeClient(
  shown: Showing,
  { authorities }: Pick<Identity, "authorities">,
  mustShow: boolean,
): Judgement {
  if (authorities === undefined) return welcome;
  if (shown.certificate !== undefined) return judge(shown, authorities.origin);
  return mustShow ? refused("it showed no certificate, and --client-cert-auth wants one") : welcome;
}

/** Judges who says that he is a node. */
export function judgePeer(
  shown: Showing,
  { authorities }: Pick<Identity, "authorities">,
  allowedNames: readonly string[] | undefined,
): Judgement {
  if (authorities === undefined) return welcome;
  const { certificate } = shown;
  if (certificate === undefined) return refused("it wants to speak as a node, and showed no certificate");
  const judgement = judge(shown, authorities.origin);
  if (judgement.kind === "refused") return judgement;
  const lack = whyNoServer(certificate);
  if (lack !== undefined) return refused(`${named(certificate)} is a client's and cannot speak as a node: it ${lack}`);
  const names = commonNamesOf(certificate);
  if (allowedNames === undefined || names.some((name) => allowedNames.includes(name))) return welcome;
  return refused(
    `${named(certificate)} has a name that --peer-cert-allowed-cn does not allow: ${allowedNames.join(", ")}`,
  );
}

/** Where one authority makes all certificates, this tells those of nodes, which are servers, from those of clients. */
function whyNoServer(certificate: X509Certificate): string | undefined {
  // Node.js calls the extended uses so, and has none where the certificate has none.
  const { keyUsage: uses } = certificate as { readonly keyUsage: readonly string[] | undefined };
  if (uses !== undefined) return uses.includes(serverAuth) ? undefined : "lacks the extended key usage serverAuth";
  return hostsOf(certificate).length > 0 ? undefined : "names no address of a server";
}

function judge({ certificate, isAuthorized, problem }: Showing, authorities: string): Judgement {
  return isAuthorized ? welcome : refused(refusal(problem, { certificate, authorities, now: new Date() }));
}

function refused(why: string): Judgement {
  return { kind: "refused", why };
}

/** What the other end of a connection has shown. */
export function showingOf(socket: TLSSocket): Showing {
  return {
    certificate: socket.getPeerX509Certificate(),
    isAuthorized: socket.authorized,
    problem: String(socket.authorizationError),
  };
}
