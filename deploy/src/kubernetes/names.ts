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
 * The longest time that a terminating pod waits for a member that is down. After that the pod stops and the cluster
 * loses its quorum, so this must leave an operator time to react. A restart normally takes seconds.
 */
export const gracePeriodSeconds = 86_400;
