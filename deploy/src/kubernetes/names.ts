/** The name of the Kubernetes objects, including the Service that clients use. */
export const name = "quorate";
/** The headless Service through which nodes find each other, as in quorate-0.quorate-peers. */
export const peers = "quorate-peers";
export const labels = { "app.kubernetes.io/name": name };
export const peerPort = 4270;
export const httpPort = 4280;
/** The image's user id. */
export const user = 65_532;
/**
 * A restart normally takes seconds. This bounds how long a pod can wait for a member that is down before it stops and
 * costs the quorum, so it must leave an operator time to react.
 */
export const gracePeriodSeconds = 86_400;
